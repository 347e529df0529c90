//! Compares what the world counter's routes answer with their OpenAPI description.

use std::net::SocketAddr;

use serde_json::{Value, json};

use crate::counter::{json, post, start};
use crate::support::{Response, request};

/// The description, as a client reads it.
pub(crate) struct Api(Value);

impl Api {
    pub(crate) async fn read(server: SocketAddr) -> Self {
        Self(json(&request(server, "GET", "/openapi.json", &[]).await))
    }

    /// Follows a reference, and returns other values as they are.
    fn resolve<'a>(&'a self, value: &'a Value) -> &'a Value {
        match value["$ref"].as_str() {
            Some(path) => self.0.pointer(&path[1..]).expect("a reference leads somewhere"),
            None => value,
        }
    }

    /// Checks a response to an operation: its status is described, and its body fits.
    pub(crate) fn check(&self, path: &str, method: &str, response: &Response) {
        let status = response.status.to_string();
        let described = &self.0["paths"][path][method]["responses"][&status];
        assert!(described.is_object(), "{method} {path}: {status} is not described");
        let content = &self.resolve(described)["content"];
        if let Some(schema) = content["application/json"].get("schema") {
            assert_eq!(response.header("content-type"), Some("application/json"), "{path}");
            assert!(self.fits(schema, &json(response)), "{method} {path}: {}", response.text());
        }
    }

    fn fits(&self, schema: &Value, value: &Value) -> bool {
        let schema = self.resolve(schema);
        if let Some(choices) = schema["oneOf"].as_array() {
            return choices.iter().filter(|choice| self.fits(choice, value)).count() == 1;
        }
        match schema["type"].as_str() {
            Some("object") => {
                let properties = schema["properties"].as_object().expect("they are described");
                let required = schema["required"].as_array().expect("they are described");
                let has = |name: &Value| value.get(name.as_str().expect("a name")).is_some();
                value.as_object().is_some_and(|object| {
                    required.iter().all(has)
                        && object.iter().all(|(name, value)| {
                            properties.get(name).is_some_and(|schema| self.fits(schema, value))
                        })
                })
            }
            Some("array") => value
                .as_array()
                .is_some_and(|items| items.iter().all(|item| self.fits(&schema["items"], item))),
            Some("string") => value.is_string(),
            Some("integer") => value.is_u64(),
            Some("boolean") => value.is_boolean(),
            Some("null") => value.is_null(),
            other => panic!("the test knows no type {other:?}"),
        }
    }
}

#[tokio::test]
async fn every_response_is_as_described() {
    let (server, _folder) = start();
    let api = Api::read(server.address).await;
    let view = |amount: Value| {
        let client = "0123456789abcdef0123456789abcdef";
        json!({ "client": client, "clock": 0, "amount": amount, "tokens": [] }).to_string()
    };
    let good = view(json!({ "p": "5", "n": "2" }));
    let bad = view(json!({ "p": 5, "n": 2 }));
    let cases = [
        ("/counters/{name}/increment", "?amount=5", ""),
        ("/counters/{name}/increment", "?amount=-5", ""),
        ("/counters/{name}/decrement", "", ""),
        ("/increment", "", "amount=2"),
        ("/decrement", "", "by=2"),
        ("/counters/{name}/handoff", "", &*good),
        ("/counters/{name}/handoff", "", &*bad),
    ];
    for (path, query, body) in cases {
        for name in ["world", "unknown"] {
            let address = path.replace("{name}", name) + query;
            api.check(path, "post", &post(&server, &address, &[], body).await);
        }
    }
    for name in ["world", "unknown"] {
        let response = server.get(&format!("/counters/{name}"), &[]).await;
        api.check("/counters/{name}", "get", &response);
    }
    for path in ["/nodes", "/counter", "/health", "/embed.js"] {
        api.check(path, "get", &server.get(path, &[]).await);
    }
    for query in ["", "limit=1", "names=world", "names=unknown", "limit=0"] {
        api.check("/counters", "get", &server.get(&format!("/counters?{query}"), &[]).await);
    }
    let ownerless = request(server.address, "DELETE", "/counters/world", &[]).await;
    assert_eq!(ownerless.status, 403);
    assert!(ownerless.text().contains("--counter-secret"));
    let described = api.0["paths"].as_object().expect("there are paths").len();
    assert_eq!(described, 14, "the streams of updates and `/handoff` have tests of their own");
}

//! The clients in JavaScript, against transcripts of the client in Rust that the simulation checks. The
//! tests are skipped, with a message, where there is no Node.js.

use std::io::Write;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use world_counter::{Answer, ClientId, ClientView, HandOffCounter, limits};

use crate::support::{Shell, choices};

/// More nodes than a client has space for tokens.
const NODES: usize = limits::TOKENS + 4;

const CLIENT: ClientId = ClientId(1_000);

/// What a script needs of a browser to be loaded.
const BROWSER: &str = "globalThis.HTMLElement = class {};
    globalThis.customElements = { define() {}, get() {} };
    globalThis.history = {};
    globalThis.addEventListener = () => {};
    globalThis.document = { baseURI: 'http://localhost/', currentScript: { src: 'http://localhost/' } };";

/// Takes the steps of `TRANSCRIPTS`, and prints the view after each.
const REPLAY: &str = "console.log(JSON.stringify(TRANSCRIPTS.map((steps) => {
        const state = { client: CLIENT, clock: 0, p: 0, n: 0, tokens: [] };
        return steps.map(({ p = 0, n = 0, answer }) => {
            state.p += p;
            state.n += n;
            if (answer) merge(state, answer);
            const view = structuredClone(viewOf(state));
            return { ...view, tokens: view.tokens.sort((a, b) => a.node.localeCompare(b.node)) };
        });
    })));";

/// The steps of a client whose messages are lost, repeated and late, and its view after each.
fn transcript(seed: u64) -> (Vec<Value>, Vec<ClientView>) {
    let mut choose = choices(seed);
    let mut shells: Vec<_> = (1..=NODES as u128).map(Shell::new).collect();
    let mut end = HandOffCounter::new(CLIENT.0, 1).with_limits(0, limits::TOKENS);
    let mut steps = Vec::new();
    let mut views = vec![ClientView::of(&end)];
    let mut answers = Vec::new();
    // Most messages are the newest one.
    let mut age = choices(!seed);
    let mut any_of = |length: usize| length - 1 - if age(4) == 0 { age(length.min(9)) } else { 0 };
    for _ in 0..150 {
        let view = views[any_of(views.len())].clone();
        if let Ok(Answer::HandOff(answer)) = shells[choose(NODES)].hand_off(view) {
            answers.push(answer);
        }
        let p = choose(10) as u64;
        let n = choose(2) as u64;
        end.add(&(p, n)).expect("it is small");
        let answer = (choose(5) > 0).then(|| answers[any_of(answers.len())]);
        if let Some(answer) = answer {
            end.merge(&answer.for_client(CLIENT)).expect("a node may answer a client");
        }
        steps.push(json!({ "p": p, "n": n, "answer": answer }));
        views.push(ClientView::of(&end));
    }
    (steps, views.split_off(1))
}

fn compare(script: &str) {
    let (steps, expected): (Vec<_>, Vec<_>) = (0..20).map(transcript).unzip();
    assert!(expected.concat().iter().any(|view| view.tokens.len() == limits::TOKENS));
    let Ok(mut node) = Command::new("node").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()
    else {
        return harness::skip::because("there is no Node.js");
    };
    let data = format!("const TRANSCRIPTS = {}, CLIENT = '{CLIENT}';", json!(steps));
    let program = [BROWSER, script, &data, REPLAY].join("\n");
    node.stdin.take().expect("it is piped").write_all(program.as_bytes()).expect("it reads");
    let output = node.wait_with_output().expect("it can be waited for");
    let found: Vec<Vec<ClientView>> =
        serde_json::from_slice(&output.stdout).expect("it prints views");
    assert_eq!(found.concat().len(), expected.concat().len());
    for (step, (found, expected)) in found.concat().iter().zip(expected.concat()).enumerate() {
        assert_eq!(*found, expected, "step {step}");
    }
}

#[test]
fn the_games_script_does_what_the_rust_client_does() {
    compare(include_str!("../../../../static/counter.js"));
}

#[test]
fn the_script_for_other_pages_does_what_the_rust_client_does() {
    // The Rust client hands over all that it has, and the script one press at a time.
    let script = include_str!("../../../server/src/counter/embed.js");
    compare(&format!("{script}\nMOST.presses = {};", limits::HAND_OFF));
}

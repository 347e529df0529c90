//! The content security policy of the site's pages ([CSP level 3](https://www.w3.org/TR/CSP3/)).

use axum::http::{HeaderMap, HeaderValue, header};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

use crate::site::allowance::{self, PageAllowance};
use crate::site::frame_ancestor::{self, FrameAncestor};
use crate::site::signalling_url::sources;

/// The version prefixes of Chromium 94 to 96 in a user agent. The product name before them varies between TVs.
const OLD_CHROMIUM: [&str; 3] = ["94.0.4606.", "95.0.4638.", "96.0.4664."];

/// The narrowest permission with which a browser runs WebAssembly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Eval {
    /// For WebAssembly alone.
    Wasm,
    /// Also allows `eval` of JavaScript. Chromium before 97 has no narrower permission.
    Any,
}

impl Eval {
    /// The permission for the browser with this `User-Agent`. Scripts of other sites can't set that header on the
    /// request for a page, so they can't weaken the policy of a newer browser.
    fn for_user_agent(user_agent: &str) -> Self {
        let is_old = |word: &str| OLD_CHROMIUM.iter().any(|version| word.starts_with(version));
        if user_agent.split([' ', '/']).any(is_old) { Self::Any } else { Self::Wasm }
    }

    const fn source(self) -> &'static str {
        match self {
            Self::Wasm => "'wasm-unsafe-eval'",
            Self::Any => "'unsafe-eval'",
        }
    }
}

/// The sources that one page needs.
#[derive(Debug, Default)]
pub(crate) struct Needs {
    /// The hashes of the inline scripts, each preceded by a space. Trunk starts an application with such a script.
    scripts: String,
    /// The sources for the signalling server, preceded by a space. Empty if that server is at the page's own origin.
    signalling: String,
}

impl Needs {
    pub(crate) fn add_script(&mut self, text: &str) {
        let source = format!(" 'sha256-{}'", STANDARD.encode(Sha256::digest(text)));
        if !self.scripts.contains(&source) {
            self.scripts.push_str(&source);
        }
    }

    pub(crate) fn add_signalling(&mut self, address: &str) {
        self.signalling.extend(sources(address).map(|sources| format!(" {sources}")));
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.scripts.len() + self.signalling.len()
    }
}

/// What the operator allows all pages.
#[derive(Debug, Default)]
pub(crate) struct Policy {
    /// Who may embed the pages.
    pub(crate) ancestors: Vec<FrameAncestor>,
    pub(crate) allowances: Vec<PageAllowance>,
}

impl Policy {
    /// Adds a page's policies to its response, for the browser that has sent `request`.
    pub(crate) fn add_to(&self, response: &mut HeaderMap, needs: &Needs, request: &HeaderMap) {
        let user_agent = request.get(header::USER_AGENT).and_then(|agent| agent.to_str().ok());
        let text = self.text(needs, Eval::for_user_agent(user_agent.unwrap_or_default()));
        let value = |text: String| HeaderValue::try_from(text).expect("a policy is ASCII");
        response.insert(header::CONTENT_SECURITY_POLICY, value(text));
        response.insert("permissions-policy", value(allowance::permissions(&self.allowances)));
    }

    /// The value of `Content-Security-Policy`.
    ///
    /// It allows scripts from this server, WebAssembly, and the inline scripts of the page itself. Inline styles are
    /// allowed because Yew sets `style` attributes, and workers from blobs because the room's timer is one. The page
    /// may connect to its own origin, and to the signalling server that it names.
    fn text(&self, needs: &Needs, eval: Eval) -> String {
        let added = |directive: &str| allowance::sources(&self.allowances, directive).join(" ");
        // Browsers ignore `'unsafe-inline'` beside a hash.
        let has_all_inline = added("script-src").contains("'unsafe-inline'");
        let hashes = if has_all_inline { "" } else { &needs.scripts };
        let open = |directive: &str, own: &str| {
            format!("{directive} {own} {}", added(directive)).trim_end().to_owned()
        };
        let mut directives = vec![
            "default-src 'self'".to_owned(),
            open("script-src", &format!("'self' {}{hashes}", eval.source())),
            open("style-src", "'self' 'unsafe-inline'"),
            open("img-src", "'self' data: blob:"),
            open("connect-src", &format!("'self'{}", needs.signalling)),
            open("worker-src", "'self' blob:"),
        ];
        let widened = ["font-src", "media-src", "frame-src"].into_iter();
        directives.extend(widened.filter(|it| !added(it).is_empty()).map(|it| open(it, "'self'")));
        let forms = if added("form-action").is_empty() { "'none'" } else { "'self'" };
        directives.extend([
            "object-src 'none'".to_owned(),
            "base-uri 'self'".to_owned(),
            open("form-action", forms),
            format!("frame-ancestors {}", frame_ancestor::sources(&self.ancestors)),
        ]);
        directives.join("; ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(allowances: &[&str], signalling: &str) -> String {
        let mut needs = Needs::default();
        needs.add_script("alert(1)");
        needs.add_script("alert(1)");
        needs.add_signalling(signalling);
        let allowances = allowances.iter().map(|text| text.parse().unwrap()).collect();
        Policy { allowances, ..Policy::default() }.text(&needs, Eval::Wasm)
    }

    #[test]
    fn the_default_allows_only_the_pages_own_origin_and_scripts() {
        // printf 'alert(1)' | openssl dgst -sha256 -binary | base64
        let expected = "default-src 'self'; \
             script-src 'self' 'wasm-unsafe-eval' 'sha256-bhHHL3z2vDgxUt0W3dWQOrprscmda2Y5pLsLg4GF+pI='; \
             style-src 'self' 'unsafe-inline'; img-src 'self' data: blob:; connect-src 'self'; \
             worker-src 'self' blob:; object-src 'none'; base-uri 'self'; form-action 'none'; \
             frame-ancestors 'none'";
        assert_eq!(text(&[], "peerjs?key=peerjs"), expected);
    }

    #[test]
    fn the_server_that_the_page_names_may_be_reached_for_signalling_and_kept_rooms() {
        for (address, sources) in [
            ("https://a.example/peerjs?key=k", " wss://a.example https://a.example"),
            (" WSS://A.example:443/x/peerjs?key=k\n", " wss://a.example https://a.example"),
            ("ws://localhost:9000?key=k", " ws://localhost:9000 http://localhost:9000"),
            ("//bücher.example/peerjs", " ws://xn--bcher-kva.example http://xn--bcher-kva.example"),
            ("wss://a;script-src/peerjs", ""),
        ] {
            let policy = text(&[], address);
            assert!(policy.contains(&format!("connect-src 'self'{sources};")), "{policy}");
        }
    }

    #[test]
    fn no_hash_cancels_the_permission_for_all_inline_scripts() {
        let policy = text(&["script=unsafe-inline"], "");
        assert!(
            policy.contains("script-src 'self' 'wasm-unsafe-eval' 'unsafe-inline';"),
            "{policy}"
        );
    }
}

//! The content security policy of the app's pages ([CSP level 3](https://www.w3.org/TR/CSP3/)).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest, Sha256};

use crate::site::frame_ancestor::{self, FrameAncestor};
use crate::site::signalling_url::origin_in_page;

/// The version prefixes of Chromium 94 to 96 in a user agent. The product name before them varies between TVs.
const OLD_CHROMIUM: [&str; 3] = ["94.0.4606.", "95.0.4638.", "96.0.4664."];

/// The narrowest permission with which a browser runs WebAssembly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Eval {
    /// For WebAssembly alone.
    Wasm,
    /// Also allows `eval` of JavaScript. Chromium before 97 has no narrower permission.
    Any,
}

impl Eval {
    /// The permission for the browser with this `User-Agent`. Scripts of other sites can't set that header on the
    /// request for a page, so they can't weaken the policy of a newer browser.
    pub(crate) fn for_user_agent(user_agent: &str) -> Self {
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

/// The value of the `Content-Security-Policy` header for a page with this HTML.
///
/// It allows scripts from this server, WebAssembly, and the inline scripts of the page itself,
/// which are listed by hash: trunk starts the app with one. Inline styles are allowed because Yew
/// sets `style` attributes, and workers from blobs because the app's timer worker is one. The page
/// may connect to its own origin, and to the signalling server that it names. Only `ancestors` may embed it.
pub(crate) fn policy(html: &str, ancestors: &[FrameAncestor], eval: Eval) -> String {
    // A browser hashes a script after its parser has normalised the line ends.
    let hashes: String = inline_scripts(&html.replace("\r\n", "\n").replace('\r', "\n"))
        .map(|script| format!(" 'sha256-{}'", STANDARD.encode(Sha256::digest(script))))
        .collect();
    let signalling = origin_in_page(html).map(|origin| format!(" {origin}")).unwrap_or_default();
    let ancestors = frame_ancestor::sources(ancestors);
    let eval = eval.source();
    format!(
        "default-src 'self'; \
         script-src 'self' {eval}{hashes}; \
         style-src 'self' 'unsafe-inline'; \
         img-src 'self' data: blob:; \
         connect-src 'self'{signalling}; \
         worker-src 'self' blob:; \
         object-src 'none'; \
         base-uri 'self'; \
         form-action 'none'; \
         frame-ancestors {ancestors}"
    )
}

/// The texts of the page's inline scripts. The page comes from our own build, so its tags have the
/// form in which trunk writes them: lower case, and without a `>` in an attribute.
fn inline_scripts(html: &str) -> impl Iterator<Item = &str> {
    html.split("<script").skip(1).filter_map(|rest| {
        let (attributes, rest) = rest.split_once('>')?;
        let (script, _) = rest.split_once("</script>")?;
        (!attributes.contains(" src=")).then_some(script)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_inline_scripts_are_listed_by_hash() {
        let html = r#"<head><script src="/a.js"></script>
            <script type="module" nonce="x">alert(1)</script><style>p{}</style></head>"#;
        assert_eq!(inline_scripts(html).collect::<Vec<_>>(), ["alert(1)"]);
        // printf 'alert(1)' | openssl dgst -sha256 -binary | base64
        let hash = "'sha256-bhHHL3z2vDgxUt0W3dWQOrprscmda2Y5pLsLg4GF+pI='";
        assert!(
            policy(html, &[], Eval::Wasm)
                .contains(&format!("script-src 'self' 'wasm-unsafe-eval' {hash};"))
        );
        assert!(policy("<p>", &[], Eval::Wasm).contains("script-src 'self' 'wasm-unsafe-eval';"));
    }

    #[test]
    fn a_script_is_allowed_whatever_its_line_ends_are() {
        let with = |end| policy(&format!("<script>{end}a(){end}</script>"), &[], Eval::Wasm);
        assert_eq!(with("\r\n"), with("\n"));
        assert_eq!(with("\r"), with("\n"));
    }

    #[test]
    fn the_signalling_server_that_the_page_names_may_be_reached() {
        let page = |address| format!(r#"<meta name="seesaw-signalling" content="{address}">"#);
        let elsewhere = policy(&page("https://peers.example/peerjs?key=peerjs"), &[], Eval::Wasm);
        assert!(elsewhere.contains("connect-src 'self' wss://peers.example;"), "{elsewhere}");
        assert!(
            policy(&page("peerjs?key=peerjs"), &[], Eval::Wasm).contains("connect-src 'self';")
        );
    }
}

//! Names the counter of a page as `<seesaw-counter>` does: `pageName` and `shortened` in `embed.js` follow the same
//! rules.

use std::borrow::Cow;

use percent_encoding::percent_decode_str;
use url::{Position, Url};
use world_counter::limits::TEXT_BYTES;

/// The maximum length of the suffix of a truncated name, in bytes: an ellipsis and eight digits.
const ENDING_BYTES: usize = 11;

/// The parts of a URL that distinguish pages besides the path: names of query parameters, and `#` for the fragment.
#[derive(Debug, Default)]
pub(super) struct Keep(Vec<String>);

/// A page's path or URL.
pub(super) struct Page {
    /// The name of the counter for the page's visits, before it is [`shortened`].
    pub(super) name: String,
    /// The items of [`Page::omitted`], each terminated by a null character. They share one string, because a URL can
    /// have millions of them.
    omitted: String,
}

impl Keep {
    pub(super) fn add(&mut self, list: &str) {
        let parts = list.split(|it: char| it.is_whitespace() || ",?&=".contains(it));
        self.0.extend(parts.filter(|part| !part.is_empty()).map(str::to_owned));
    }

    fn has(&self, part: &str) -> bool {
        self.0.iter().any(|kept| kept == part)
    }
}

impl Page {
    /// `None` if `text` is neither a path nor a URL.
    pub(super) fn read(text: &str, keep: &Keep) -> Option<Self> {
        let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
        let address = url.as_ref().map_or(text, |url| &url[Position::BeforePath..]);
        let mut parts = address.strip_prefix('/')?.split('#');
        let mut omitted = String::new();
        let mut name = format!("page-{}", route(parts.next()?, keep, &mut omitted));
        let fragment = parts.next().unwrap_or_default();
        match route(fragment.strip_prefix('!').unwrap_or(fragment), keep, &mut omitted).as_str() {
            "/" => {}
            inner if keep.has("#") => name.extend(["#", inner]),
            _ => omitted.push_str("#\0"),
        }
        Some(Self { name, omitted })
    }

    /// The parts of the URL that were omitted from the name, spelled as in [`Keep`].
    pub(super) fn omitted(&self) -> impl Iterator<Item = &str> {
        self.omitted.split_terminator('\0')
    }
}

/// Fits a name into the server's length limit. A longer name is truncated, and ends with a hash (FNV-1a) of the full
/// name.
pub(super) fn shortened(name: &str) -> Cow<'_, str> {
    if name.len() <= TEXT_BYTES {
        return name.into();
    }
    let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    let beginning = &name[..name.floor_char_boundary(TEXT_BYTES - ENDING_BYTES)];
    format!("{beginning}…{:x}", name.bytes().fold(0x811c_9dc5, step)).into()
}

/// Normalizes a path and its query. Parameters that are not in `keep` are dropped, and their names are appended to
/// `omitted`.
fn route(text: &str, keep: &Keep, omitted: &mut String) -> String {
    let (path, query) = text.split_once('?').unwrap_or((text, ""));
    let path = decoded(path);
    let mut parts: Vec<_> = path.split('/').filter(|part| !part.is_empty()).collect();
    parts.pop_if(|last| ["index.html", "index.htm", "index.php"].contains(last));
    let mut kept = Vec::new();
    for pair in query.replace('+', " ").split('&').map(decoded) {
        match pair.split('=').next().unwrap_or_default() {
            "" => {}
            key if keep.has(key) => kept.push(pair.into_owned()),
            key => omitted.extend([key, "\0"]),
        }
    }
    kept.sort();
    format!("/{}{}{}", parts.join("/"), if kept.is_empty() { "" } else { "?" }, kept.join("&"))
}

/// Decodes percent escapes. Returns `text` unchanged if the result would be invalid UTF-8 or contain a control
/// character.
fn decoded(text: &str) -> Cow<'_, str> {
    let decoded = percent_decode_str(text).decode_utf8().ok();
    decoded.filter(|decoded| !decoded.contains(char::is_control)).unwrap_or(text.into())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use serde_json::json;

    use super::*;

    #[test]
    fn the_element_and_a_table_name_a_page_alike() {
        let long = format!("/a{}", "茶".repeat(200));
        let cut = format!("page-/a{}…2e560a11", "茶".repeat(164));
        let cases = [
            ("/", "", "page-/"),
            ("/index.html?a=b#c", "", "page-/"),
            ("/a//b/?utm_source=x", "", "page-/a/b"),
            ("https://a.example/a/index.html", "", "page-/a"),
            ("/%e8%8c%b6%20の,本/", "", "page-/茶 の,本"),
            ("/100%/%E8%8C%B6", "", "page-/100%/茶"),
            ("/caf%E9", "", "page-/caf%E9"),
            ("/a%0Ab", "", "page-/a%0Ab"),
            ("/index.php?utm_source=x&p=7#comments", "p", "page-/?p=7"),
            ("https://a.example?q=茶+a%20b&p=7", "?q=, p", "page-/?p=7&q=茶 a b"),
            ("/?a=b#/", "p #", "page-/"),
            ("/#/tea/?a=b#top", "#", "page-/#/tea"),
            ("/app/#!/茶?p=7", "# p", "page-/app#/茶?p=7"),
            (&long, "", &cut),
        ];
        for (address, list, name) in cases {
            let mut keep = Keep::default();
            keep.add(list);
            assert_eq!(shortened(&Page::read(address, &keep).expect(address).name), name);
        }
        let script = format!(
            "const HTMLElement = class {{}}, customElements = {{ get: () => true }};
             const document = {{ currentScript: {{}} }}, location = new URL('http://b.example');
             {}
             for (const [address, keep] of {}) console.log(shortened(pageName(address, keep)));",
            include_str!("../embed.js"),
            json!(cases)
        );
        let Ok(output) = Command::new("node").args(["-e", &script]).output() else {
            return harness::skip::because("there is no Node.js on PATH");
        };
        let names = String::from_utf8_lossy(&output.stdout);
        assert_eq!(names.lines().collect::<Vec<_>>(), cases.map(|(_, _, name)| name));
    }
}

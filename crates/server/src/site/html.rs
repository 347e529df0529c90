//! Reads a page's elements as a browser does, and changes single attributes. All other bytes stay as they are.

use std::ops::Range;

use html5gum::{DefaultEmitter, StartTag, Token, Tokenizer};

/// The start tag of an element.
pub(crate) struct Tag<'a> {
    page: &'a [u8],
    tag: StartTag<usize>,
    /// The text of a `script`, with its line ends normalised.
    pub(crate) script: String,
}

/// Replaces a range of a page's bytes.
#[derive(Debug)]
pub(crate) struct Edit(Range<usize>, String);

/// The start tags of a page, in order. Text that looks like a tag within a comment or a script is skipped.
pub(crate) fn tags(page: &[u8]) -> impl Iterator<Item = Tag<'_>> {
    let mut emitter = DefaultEmitter::<usize>::new_with_span();
    emitter.naively_switch_states(true);
    let tokens = Tokenizer::new_with_emitter(page, emitter).flatten();
    let mut tokens = tokens.filter(|token| !matches!(token, Token::Error(_)));
    std::iter::from_fn(move || {
        let tag = tokens.find_map(|token| match token {
            Token::StartTag(tag) => Some(tag),
            _ => None,
        })?;
        let mut script = String::new();
        // The token that ends this loop is the script's end tag.
        while tag.name.as_slice() == b"script"
            && let Some(Token::String(text)) = tokens.next()
        {
            script.push_str(&String::from_utf8_lossy(text.value.as_slice()));
        }
        Some(Tag { page, tag, script })
    })
}

/// The page after some edits. Insertions at one place keep their order.
pub(crate) fn edited(page: &[u8], mut edits: Vec<Edit>) -> Vec<u8> {
    edits.sort_by_key(|Edit(range, _)| range.start);
    let mut result = Vec::new();
    let mut done = 0;
    for Edit(range, text) in edits {
        result.extend_from_slice(&page[done..range.start]);
        result.extend_from_slice(text.as_bytes());
        done = range.end;
    }
    result.extend_from_slice(&page[done..]);
    result
}

impl Edit {
    pub(crate) fn insert(at: usize, html: &str) -> Self {
        Self(at..at, html.to_owned())
    }
}

impl Tag<'_> {
    /// Whether the element has this name, which is given in lower case.
    pub(crate) fn is(&self, name: &str) -> bool {
        self.tag.name.as_slice() == name.as_bytes()
    }

    /// The value of an attribute, if the element has it and it is UTF-8.
    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        str::from_utf8(self.tag.attributes.get(name.as_bytes())?.value.as_slice()).ok()
    }

    /// Where the tag is in the page.
    pub(crate) const fn range(&self) -> Range<usize> {
        self.tag.span.start..self.tag.span.end
    }

    /// Whether the page's source, starting at this tag's `<`, begins with `html`.
    pub(crate) fn begins(&self, html: &str) -> bool {
        self.page[self.range().start..].starts_with(html.as_bytes())
    }

    /// Gives an attribute another value, which must need no escaping. `None` if the element lacks the attribute.
    pub(crate) fn set(&self, name: &str, value: &str) -> Option<Edit> {
        let start = self.tag.attributes.get(name.as_bytes())?.span.start;
        let end = self.range().end;
        let after_name = &self.page[start + name.len()..end];
        let old = after_name.trim_ascii_start().strip_prefix(b"=").map(<[u8]>::trim_ascii_start);
        let rest = match old {
            None => after_name,
            Some([quote @ (b'"' | b'\''), old @ ..]) => {
                &old[old.iter().position(|byte| byte == quote)? + 1..]
            }
            Some(old) => {
                &old[old.iter().position(|it| it.is_ascii_whitespace() || *it == b'>')?..]
            }
        };
        Some(Edit(start..end - rest.len(), format!("{name}=\"{value}\"")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_attribute_is_replaced_however_it_is_written() {
        for old in ["b=\"x>\"", "B = 'x\"'", "b=x", "b=\"\"", "b", "b=\"&amp;\r\n\""] {
            for rest in [">", " c>", "\r\n/>"] {
                let page = format!("\u{feff}ä\r\n<!-- <a b> --><A a=1\r\n{old}{rest}é");
                let edits = tags(page.as_bytes()).filter_map(|tag| tag.set("b", "y")).collect();
                let expected = format!("\u{feff}ä\r\n<!-- <a b> --><A a=1\r\nb=\"y\"{rest}é");
                assert_eq!(String::from_utf8(edited(page.as_bytes(), edits)), Ok(expected));
            }
        }
    }

    #[test]
    fn a_script_has_the_text_that_a_browser_hashes() {
        let page = "<SCRIPT data-a='>'>a\r\n<b>&amp;\r</p></Script ><script></script><i>";
        let scripts: Vec<_> = tags(page.as_bytes()).map(|tag| tag.script).collect();
        assert_eq!(scripts, ["a\n<b>&amp;\n</p>", "", ""]);
    }
}

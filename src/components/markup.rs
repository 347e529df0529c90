//! The hundreds of points of a chart, as markup in a string that the browser parses.

use protocol::delta::Colour;
use yew::prelude::*;

use super::mark::mark_as_text;
use crate::text;

/// Markup that grows from templates.
#[derive(Default)]
pub(super) struct Markup(String);

impl Markup {
    /// Adds a template in which `{0}` and so on stand for the texts and then for the numbers. Texts
    /// are escaped: one may be a name that another player chose.
    pub(super) fn add(&mut self, template: &'static str, texts: &[&str], numbers: &[u64]) {
        text::fill_into(&mut self.0, template, texts, numbers, push_escaped);
    }

    /// Adds the mark of a colour.
    pub(super) fn add_mark(&mut self, colour: Colour) {
        self.0.push_str(&mark_as_text(colour.into()));
    }

    /// The elements, to be drawn.
    pub(super) fn html(self) -> Html {
        Html::from_html_unchecked(self.0.into())
    }
}

/// Adds a text to markup, escaped for the content of an element or an attribute.
fn push_escaped(markup: &mut String, text: &str) {
    for letter in text.chars() {
        match letter {
            '&' => markup.push_str("&amp;"),
            '<' => markup.push_str("&lt;"),
            '"' => markup.push_str("&quot;"),
            letter => markup.push(letter),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_never_parsed_as_markup() {
        let mut markup = Markup::default();
        markup.add(r#"<b title="{0}">{1}</b>"#, &["\" onclick=\"x", "<i>&{0}</i>"], &[]);
        assert_eq!(markup.0, r#"<b title="&quot; onclick=&quot;x">&lt;i>&amp;{0}&lt;/i></b>"#);
    }
}

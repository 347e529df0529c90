//! Enables the world counter's script in the game's page.

/// Identifies the world counter's script element. In the built page its type is `text/plain`, so it does not run.
const ID: &str = r#"id="counter""#;

/// The start of the `type` attribute, whose value keeps browsers from running the script.
const TYPE: &str = r#"type=""#;

/// Enables the world counter's script by changing its type to `module`, so browsers run it after parsing the page. The
/// page comes from our own build, so the element's form is known.
pub(crate) fn with_counter(page: &str) -> String {
    let Some((before, after)) = page.split_once(ID) else { return page.to_owned() };
    let start = before.rfind('<').unwrap_or_default();
    let end = before.len() + ID.len() + after.find('>').unwrap_or_default();
    // Trunk writes the slash of `text/plain` in its own way.
    let Some((head, tail)) = page[start..end].split_once(TYPE) else { return page.to_owned() };
    let tail = tail.split_once('"').map_or(tail, |(_, tail)| tail);
    format!(r#"{}{head}{TYPE}module"{tail}{}"#, &page[..start], &page[end..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_counters_script_becomes_a_module() {
        let built = include_str!("../../../../index.html");
        let page = with_counter(built);
        assert_eq!(page.matches(r#"type="module" id="counter""#).count(), 1);
        assert_eq!(built.matches("text/plain").count(), page.matches("text/plain").count() + 1);
        assert_eq!(with_counter("<p>"), "<p>");
        let turned = r#"<script id="counter" src="a" type="text&#x2F;plain"></script>"#;
        assert_eq!(with_counter(turned), r#"<script id="counter" src="a" type="module"></script>"#);
    }
}

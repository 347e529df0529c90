//! The game's page with the world counter.

/// The script of the world counter, as the page has it: a text that no browser runs.
const ID: &str = r#"id="counter""#;

/// The attribute that keeps browsers from running the script, up to its value.
const TYPE: &str = r#"type=""#;

/// The page with the script of the world counter, which browsers run after they have read the page.
/// The page comes from our own build, so the element has one form.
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

//! Puts the styles of the first pages into `index.html`.
//!
//! The page is then painted without another request. Over HTTP/1.1 only the first request after the page finds an
//! open connection. That request is now for the WebAssembly, which takes longest, and no longer for the styles.

use std::path::Path;

use anyhow::{Context, Result};
use fs_err as fs;

/// The beginning of the element with which trunk links the styles of the first pages.
const STYLES: &str = "<link rel=\"stylesheet\" href=\"./style-";

/// The beginning of the element with which trunk preloads the WebAssembly.
const PRELOAD: &str = "<link rel=\"preload\"";

/// Moves the style sheet in `dist` into the page, behind the element that preloads the WebAssembly.
///
/// # Errors
/// The page is not as trunk writes it, or a file can't be read or written.
pub(crate) fn inline(dist: &Path) -> Result<()> {
    let file = dist.join("index.html");
    let page = fs::read_to_string(&file)?;
    let (link, preload) = (tag(&page, STYLES)?, tag(&page, PRELOAD)?);
    let sheet = dist.join(link.split('"').nth(3).context("the link has no address")?);
    let inlined = format!("{preload}<style>{}</style>", fs::read_to_string(&sheet)?);
    fs::write(&file, page.replace(preload, "").replace(link, &inlined))?;
    Ok(fs::remove_file(sheet)?)
}

/// The first tag of a page that begins like this.
fn tag<'a>(page: &'a str, beginning: &str) -> Result<&'a str> {
    let tag = page.find(beginning).and_then(|start| page[start..].split_inclusive('>').next());
    tag.with_context(|| format!("the page has no `{beginning}`"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_preloads_the_app_and_then_has_its_styles() {
        let dist = tempfile::tempdir().unwrap();
        let [page, sheet] = ["index.html", "style-1.css"].map(|name| dist.path().join(name));
        fs::write(&page, format!("{STYLES}1.css\"/><meta>{PRELOAD} href=\"app\">")).unwrap();
        fs::write(&sheet, "p{}").unwrap();
        inline(dist.path()).unwrap();
        let expected = format!("{PRELOAD} href=\"app\"><style>p{{}}</style><meta>");
        assert_eq!(fs::read_to_string(&page).unwrap(), expected);
        assert!(!sheet.exists());
        assert!(inline(dist.path()).is_err(), "the page links no styles any more");
    }
}

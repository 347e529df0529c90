//! Reads `index.html`: its plain HTML, and the elements with the attribute `data-trunk` that name the app's files.
//!
//! This is not a general parser of HTML. It expects values in double quotes, as the page has them.

use std::path::Path;

use anyhow::{Context, Result, bail};
use fs_err as fs;

/// The page, without its comments.
pub(super) struct Page {
    pub(super) segments: Vec<Segment>,
}

/// A segment of the page.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Segment {
    Html(String),
    Asset(Asset),
}

/// An element with the attribute `data-trunk`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Asset {
    pub(super) kind: Kind,
    attributes: Vec<(String, String)>,
}

/// The kinds of [trunk](https://trunk-rs.github.io/trunk/)'s assets that the page uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A file or a folder that keeps its name.
    Copy,
    Icon,
    Styles,
    /// A script that is a file of its own.
    Script,
    /// A script that becomes a part of the page.
    InlineScript,
    /// The WebAssembly module that the page starts.
    App,
    /// A WebAssembly module that the app loads by its name.
    Module,
}

impl Page {
    /// Reads the page from a file.
    ///
    /// # Errors
    /// The file can't be read, or it has an asset of an unknown kind.
    pub(super) fn read(file: &Path) -> Result<Self> {
        Self::parse(&fs::read_to_string(file)?).with_context(|| file.display().to_string())
    }

    pub(super) fn assets(&self) -> impl Iterator<Item = &Asset> {
        self.segments.iter().filter_map(|segment| match segment {
            Segment::Asset(asset) => Some(asset),
            Segment::Html(_) => None,
        })
    }

    /// Splits the page into its `data-trunk` tags and the HTML between them.
    fn parse(html: &str) -> Result<Self> {
        let html = without_comments(html);
        let mut segments = Vec::new();
        let mut rest = html.as_str();
        while let Some(mark) = rest.find("data-trunk") {
            let start = rest[..mark].rfind('<').context("data-trunk stands outside a tag")?;
            let (tag, after) = rest[start + 1..].split_once('>').context("a tag does not end")?;
            segments.push(Segment::Html(rest[..start].to_owned()));
            segments.push(Segment::Asset(Asset::parse(tag.trim_end_matches('/'))?));
            rest = after;
        }
        segments.push(Segment::Html(rest.to_owned()));
        Ok(Self { segments })
    }
}

impl Asset {
    /// The value of an attribute.
    pub(super) fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|(found, _)| found == name).map(|(_, value)| value.as_str())
    }

    /// The file or the folder that the asset is made from, relative to the page.
    pub(super) fn source(&self) -> &Path {
        Path::new(self.attribute("href").or(self.attribute("src")).unwrap_or_default())
    }

    /// The name of the Rust program that a WebAssembly module is compiled from.
    ///
    /// # Errors
    /// The element does not name one.
    pub(super) fn program(&self) -> Result<&str> {
        self.attribute("data-bin").context("an element with rel=\"rust\" needs data-bin")
    }

    /// The attributes that stay on the element in the bundled page, each after a space.
    pub(super) fn output_attributes(&self) -> String {
        let is_for_trunk =
            |name: &str| name.starts_with("data-") || ["rel", "href", "src"].contains(&name);
        let kept = self.attributes.iter().filter(|(name, _)| !is_for_trunk(name));
        kept.map(|(name, value)| format!(" {name}=\"{value}\"")).collect()
    }

    /// Parses the text between `<` and `>`.
    fn parse(tag: &str) -> Result<Self> {
        let (element, mut rest) = tag.split_once(char::is_whitespace).unwrap_or((tag, ""));
        let mut attributes = Vec::new();
        while let Some(end) = rest.trim().find(['=', ' ', '\n']) {
            let (name, after) = rest.trim().split_at(end);
            let quoted = after.strip_prefix("=\"").and_then(|text| text.split_once('"'));
            let (value, remainder) = match quoted {
                Some(parts) => parts,
                None if after.starts_with('=') => bail!("{name} needs double quotes in <{tag}>"),
                // An attribute without a value, such as `defer`.
                None => ("", after),
            };
            attributes.push((name.trim().to_owned(), value.to_owned()));
            rest = remainder;
        }
        // The loop misses a last attribute without a value, because no delimiter follows it.
        attributes.extend(rest.split_whitespace().map(|name| (name.to_owned(), String::new())));

        // This kind is a placeholder until the attributes have been looked up.
        let asset = Self { kind: Kind::Script, attributes };
        let kind = match (element, asset.attribute("rel"), asset.attribute("data-type")) {
            ("script", ..) => Kind::Script,
            (_, Some("copy-file" | "copy-dir"), _) => Kind::Copy,
            (_, Some("icon"), _) => Kind::Icon,
            (_, Some("css"), _) => Kind::Styles,
            (_, Some("inline"), _) if asset.source().extension() == Some("js".as_ref()) => {
                Kind::InlineScript
            }
            (_, Some("rust"), Some("worker")) => Kind::Module,
            (_, Some("rust"), _) => Kind::App,
            _ => bail!("xtask/play/src/app/page.rs does not know this kind of asset: <{tag}>"),
        };
        Ok(Self { kind, ..asset })
    }
}

fn without_comments(html: &str) -> String {
    let mut parts = html.split("<!--");
    let mut output = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        if let Some((_comment, after)) = part.split_once("-->") {
            output += after;
        }
    }
    output
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn assets_are_found_between_the_html_but_not_in_comments() {
        let html = "<p><!-- <link data-trunk> --><link\n data-trunk\n rel=\"css\" href=\"a b.css\" \
                    media=\"not all\" data-integrity=\"none\" /><script data-trunk src=\"b.js\" defer></script>";
        let page = Page::parse(html).unwrap();
        let assets = page.assets().map(|it| (it.kind, it.source(), it.output_attributes()));
        let expected = [
            (Kind::Styles, Path::new("a b.css"), " media=\"not all\"".to_owned()),
            (Kind::Script, Path::new("b.js"), " defer=\"\"".to_owned()),
        ];
        assert_eq!(assets.collect::<Vec<_>>(), expected);
        assert_eq!(page.segments[0], Segment::Html("<p>".to_owned()));
        assert_eq!(page.segments[4], Segment::Html("</script>".to_owned()));
    }

    #[test]
    fn an_element_that_would_be_bundled_wrongly_is_named() {
        for tag in ["<link data-trunk rel=\"scss\" href=\"a\">", "<link data-trunk rel='css'>"] {
            let error = Page::parse(tag).err().unwrap().to_string();
            assert!(error.contains(tag), "{error}");
        }
    }
}

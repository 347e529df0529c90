//! Parses the path of a request into a location within the site.

use axum::http::{HeaderMap, header};
use percent_encoding::percent_decode_str;

use crate::site::names::{INDEX, is_usual_file};

/// The only name that begins with a dot and is served (RFC 8615).
const WELL_KNOWN: &str = ".well-known";

/// The first path segments of the server's own routes that an option may switch off. A program that requests such a
/// route must not get `index.html` instead.
const OWN_ROUTES: [&str; 6] = ["counter", "counters", "live", "metrics", "nodes", "peerjs"];

/// A decoded path that stays within the site, and names nothing hidden.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Target {
    /// The segments, joined by slashes. Empty for the root.
    path: String,
    /// Whether the path is the root or ends with a slash.
    is_folder: bool,
}

impl Target {
    /// Parses the percent-encoded path of a URL. Returns `None` if nothing may be served there.
    pub(crate) fn parse(encoded: &str) -> Option<Self> {
        let decoded = percent_decode_str(encoded).decode_utf8().ok()?;
        let segments: Vec<_> = decoded.split('/').filter(|segment| !segment.is_empty()).collect();
        let is_folder = segments.is_empty() || encoded.ends_with('/');
        if !segments.iter().all(|segment| is_public(segment)) {
            return None;
        }
        Some(Self { path: segments.join("/"), is_folder })
    }

    /// The name of the file that is asked for.
    pub(crate) fn file(&self) -> String {
        if self.is_folder { self.index() } else { self.path.clone() }
    }

    /// The path of the `index.html` within this target, if the target is taken as a folder.
    pub(crate) fn index(&self) -> String {
        if self.path.is_empty() { INDEX.to_owned() } else { format!("{}/{INDEX}", self.path) }
    }

    /// Whether the target is in a subfolder, where relative URLs resolve differently than at the root.
    pub(crate) fn is_nested(&self) -> bool {
        self.file().contains('/')
    }

    /// Whether the request may be for a client-side route of the application, rather than for a missing file.
    pub(crate) fn may_be_route(&self, request: &HeaderMap) -> bool {
        let first = self.path.split('/').next().unwrap_or_default();
        let accepts_anything = request.get(header::ACCEPT).is_some_and(|accept| accept == "*/*");
        // Link previews and `curl` accept `*/*`. So does a browser that loads a script, but it also sends
        // `Sec-Fetch-Dest`.
        let is_visitor = accepts_anything && !request.contains_key("sec-fetch-dest");
        if first == WELL_KNOWN {
            false
        } else if asks_for_page(request) {
            self.is_folder || !is_usual_file(&self.path)
        } else {
            is_visitor && !self.path.contains('.') && !OWN_ROUTES.contains(&first)
        }
    }
}

/// Whether a request is that of a browser that opens a page.
pub(crate) fn asks_for_page(request: &HeaderMap) -> bool {
    let accept = request.get(header::ACCEPT).and_then(|accept| accept.to_str().ok());
    accept.is_some_and(|accept| accept.contains("text/html"))
}

fn is_public(segment: &str) -> bool {
    // On Windows a colon names a drive or a stream, and `GIT~1` is another name of `.git`.
    let is_alias = cfg!(windows) && (segment.contains(':') || segment.contains("~1"));
    let is_hidden = segment.starts_with('.') && segment != WELL_KNOWN;
    !is_hidden && !is_alias && !segment.contains(['\\', '\0'])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_decoded_once() {
        for (path, file) in [
            ("/", "index.html"),
            ("/about/", "about/index.html"),
            ("//a//b.js", "a/b.js"),
            ("/my%20photo.png", "my photo.png"),
            ("/%252eenv", "%2eenv"),
            ("/.well-known/security.txt", ".well-known/security.txt"),
        ] {
            assert_eq!(Target::parse(path).map(|it| it.file()).as_deref(), Some(file), "{path}");
        }
    }

    #[test]
    fn paths_that_leave_the_folder_or_are_hidden_are_refused() {
        for path in ["/../a", "/a/%2e%2e/b", "/a%2f.git/config", "/..%5ca", "/%00", "/%ff", "/.env"]
        {
            assert_eq!(Target::parse(path), None, "{path}");
        }
    }
}

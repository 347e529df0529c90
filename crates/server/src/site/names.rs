//! What a file's name says about its contents.

use std::ops::RangeInclusive;
use std::path::Path;

/// The page of a folder.
pub(crate) const INDEX: &str = "index.html";

/// The page for addresses at which there is nothing.
pub(crate) const NO_SUCH_PAGE: &str = "404.html";

const HTML: &str = "text/html; charset=utf-8";

/// How many hexadecimal digits a hash in a file name has. Trunk writes a 64-bit number without leading zeros, so one
/// hash in 4,096 is shorter. Such a file is merely revalidated.
const HASH_DIGITS: RangeInclusive<usize> = 14..=16;

/// The extensions of files that get a hash in their name during a build. In the name of any other file, hexadecimal
/// digits are more likely an id.
const HASHED: [&str; 9] = ["css", "ico", "js", "mjs", "png", "svg", "txt", "wasm", "woff2"];

/// The extensions of files that compress well, besides text, JSON and XML. Images, audio and most fonts are compressed
/// already.
const SHRINKING: [&str; 6] = ["ico", "map", "mjs", "otf", "ttf", "wasm"];

/// The usual kinds of files on a site, besides pictures, sounds, films and fonts.
const DOCUMENTS: [&str; 14] = [
    "css", "csv", "gz", "htm", "html", "js", "json", "map", "mjs", "pdf", "txt", "wasm", "xml",
    "zip",
];

pub(crate) fn content_type(name: &str) -> String {
    let kind = mime_guess::from_path(name).first_or_octet_stream();
    match (kind.type_().as_str(), kind.subtype().as_str()) {
        ("text", subtype) => format!("text/{subtype}; charset=utf-8"),
        _ => kind.to_string(),
    }
}

pub(crate) fn is_page(name: &str) -> bool {
    content_type(name) == HTML
}

/// Whether compression is worth trying.
pub(crate) fn may_shrink(name: &str) -> bool {
    let kind = content_type(name);
    kind.starts_with("text/")
        || ["json", "xml"].iter().any(|ending| kind.ends_with(ending))
        || has_extension(name, &SHRINKING)
}

/// Whether a name is that of a file, and not a route with a dot such as `users/jane.doe`.
pub(crate) fn is_usual_file(name: &str) -> bool {
    let kind = content_type(name);
    ["image/", "audio/", "video/"].iter().any(|start| kind.starts_with(start))
        || kind.contains("font")
        || has_extension(name, &DOCUMENTS)
}

/// Whether a file's name contains the hash of its contents, in trunk's form: `name-<hexadecimal digits>.ext` or
/// `name-<…>_bg.wasm`. Digits without a letter are taken for a date or a serial number.
pub(crate) fn is_hashed(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let stem = name.split('.').next().unwrap_or(name);
    let Some((_, hash)) = stem.strip_suffix("_bg").unwrap_or(stem).rsplit_once('-') else {
        return false;
    };
    has_extension(name, &HASHED)
        && HASH_DIGITS.contains(&hash.len())
        && hash.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
        && hash.bytes().any(|byte| byte.is_ascii_alphabetic())
}

fn has_extension(name: &str, extensions: &[&str]) -> bool {
    let found = Path::new(name).extension();
    found.is_some_and(|found| extensions.iter().any(|known| found.eq_ignore_ascii_case(known)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_with_a_hash_are_recognised() {
        for path in [
            "seesaw-0123456789abcdef.js",
            "seesaw-app-0123456789abcdef_bg.wasm",
            "assets/style-fedcba9876543210.css",
            "style-744c34e79866a51.css",
            "fredoka-b62f2898de150f01.woff2",
        ] {
            assert!(is_hashed(path), "{path}");
        }
        for path in [
            "index.html",
            "seesaw-facade.js",
            "seesaw-0123456789abcdeg.js",
            "seesaw-00123456789abcdef.js",
            "0123456789abcdef.js",
            "seesaw-0123456789abcdef",
            "app-0123456789abcdef/inline0.js",
            "menu-20261229.json",
            "menu-20261229a.css",
            "menu-20261229120000.js",
            "shot-1798578000000000.png",
            "logo-deadbeef.png",
            "user-5f3a9c0e1b2d4a67.json",
            "post-5f3a9c0e1b2d4a67.html",
            "icon-123e4567-e89b-12d3-a456-42661417400a.png",
        ] {
            assert!(!is_hashed(path), "{path}");
        }
    }

    #[test]
    fn content_types_follow_from_file_names() {
        let cases = [
            ("index.html", HTML),
            ("a.js", "text/javascript; charset=utf-8"),
            ("a.css", "text/css; charset=utf-8"),
            ("a_bg.wasm", "application/wasm"),
            ("a.webmanifest", "application/manifest+json"),
            ("a.svg", "image/svg+xml"),
            ("a", "application/octet-stream"),
        ];
        for (path, expected) in cases {
            assert_eq!(content_type(path), expected, "{path}");
        }
    }
}

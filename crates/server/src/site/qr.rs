//! `/qr.svg?text=…`: a text, such as the link to a game, as a QR code.
//!
//! It is for other programs. The app draws its own code, so that the secret of a link never reaches the server.

use std::fmt::Write;
use std::sync::Arc;

use axum::Extension;
use axum::extract::{RawQuery, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use broker::Source;
use qrcode::{Color, QrCode};

use crate::http::query::parameter;
use crate::signalling::realm::Realm;

/// The longest text, in bytes: a link with the longest possible host name (253 characters), its
/// scheme, a port, a short path, the game's id and its invite code. The limit bounds the time of a request to some
/// milliseconds and keeps the code coarse enough for a phone's camera.
const MAX_TEXT_BYTES: usize = 320;

/// The charge for each byte of the text, in proportion to the work.
const WORK_BYTES: usize = 100;

/// The width of the light frame around the code that ISO/IEC 18004 requires, in modules.
const QUIET_MODULES: usize = 4;

/// The same text always gives the same picture, so browsers may cache it for a day, which is longer than a game. Shared
/// caches must not store it, because the text identifies the game.
const CACHE_CONTROL: &str = "private, max-age=86400, immutable";

/// Responds with the picture, with 400 and the reason, or with 429 if the work exceeds the source's rate limit.
pub(crate) async fn serve(
    State(realm): State<Arc<Realm>>,
    Extension(source): Extension<Source>,
    RawQuery(query): RawQuery,
) -> Response {
    let text = parameter(query.as_deref().unwrap_or_default(), "text");
    if let Err(wait) = realm.sell_work(source, WORK_BYTES * text.len()) {
        let retry = [(header::RETRY_AFTER, (wait.as_secs() + 1).to_string())];
        return (StatusCode::TOO_MANY_REQUESTS, retry).into_response();
    }
    match svg(&text) {
        Ok(svg) => {
            let headers =
                [(header::CONTENT_TYPE, "image/svg+xml"), (header::CACHE_CONTROL, CACHE_CONTROL)];
            (headers, svg).into_response()
        }
        Err(error) => (StatusCode::BAD_REQUEST, format!("{error}.\n")).into_response(),
    }
}

/// Why a text can't be drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
enum TextError {
    #[error("`text` is missing: /qr.svg?text=<percent-encoded text>")]
    Empty,
    #[error("`text` has {bytes} bytes; at most {MAX_TEXT_BYTES} are allowed")]
    TooLong { bytes: usize },
}

/// The picture as SVG. It has no size of its own; the page sets one.
fn svg(text: &str) -> Result<String, TextError> {
    match text.len() {
        0 => return Err(TextError::Empty),
        bytes if bytes > MAX_TEXT_BYTES => return Err(TextError::TooLong { bytes }),
        _ => {}
    }
    let code = QrCode::new(text).expect("a code holds 2,331 bytes at medium error correction");
    let side = code.width() + 2 * QUIET_MODULES;
    Ok(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {side} {side}\" \
         shape-rendering=\"crispEdges\"><path fill=\"#fff\" d=\"M0 0h{side}v{side}H0z\"/>\
         <path d=\"{}\"/></svg>",
        dark_path(&code)
    ))
}

/// The dark modules as the data of one path: a bar for each run of dark modules in a row.
fn dark_path(code: &QrCode) -> String {
    let mut path = String::new();
    for (row, colors) in code.to_colors().chunks(code.width()).enumerate() {
        let mut column = 0;
        for run in colors.chunk_by(PartialEq::eq) {
            if run[0] == Color::Dark {
                let x = column + QUIET_MODULES;
                let y = row + QUIET_MODULES;
                let length = run.len();
                write!(path, "M{x} {y}h{length}v1h-{length}z")
                    .expect("a string can always be written to");
            }
            column += run.len();
        }
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The modules that a path draws dark, row by row, quiet zone included.
    fn modules(path: &str, side: usize) -> Vec<bool> {
        let mut dark = vec![false; side * side];
        for bar in path.split('M').skip(1) {
            let numbers: Vec<usize> = bar
                .split(|char: char| !char.is_ascii_digit())
                .filter_map(|number| number.parse().ok())
                .collect();
            let &[x, y, length, 1, again] = numbers.as_slice() else { panic!("{bar}") };
            assert_eq!(length, again, "{bar}");
            dark[y * side + x..][..length].fill(true);
        }
        dark
    }

    #[test]
    fn the_path_draws_the_code_within_its_quiet_zone() {
        let code = QrCode::new("http://192.168.1.20:8080/#0123456789abc").expect("it is short");
        let width = code.width();
        let side = width + 2 * QUIET_MODULES;
        let dark = modules(&dark_path(&code), side);
        let inside = QUIET_MODULES..QUIET_MODULES + width;
        for (index, &dark) in dark.iter().enumerate() {
            let (x, y) = (index % side, index / side);
            let expected = inside.contains(&x)
                && inside.contains(&y)
                && code[(x - QUIET_MODULES, y - QUIET_MODULES)] == Color::Dark;
            assert_eq!(dark, expected, "{x}, {y}");
        }
    }

    #[test]
    fn empty_and_overlong_strings_are_rejected() {
        assert_eq!(svg(""), Err(TextError::Empty));
        assert!(svg(&"x".repeat(MAX_TEXT_BYTES)).is_ok());
        let bytes = MAX_TEXT_BYTES + 1;
        assert_eq!(svg(&"x".repeat(bytes)), Err(TextError::TooLong { bytes }));
    }
}

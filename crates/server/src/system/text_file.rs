//! Reads text as editors, Windows and its shells save it: UTF-8 with or without a byte order mark,
//! and UTF-16 with one.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use super::permission;
use super::sandbox::{self, Access};

/// The size limit for a file with a secret or with certificates, in bytes. A bundle of all public authorities is a
/// quarter of this size.
const FILE_BYTES: u64 = 1024 * 1024;

/// The byte order mark as a character. Concatenated files have it in the middle too.
const MARK: char = '\u{feff}';

/// The text of a small file.
pub(crate) fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    open(path)?.take(FILE_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FILE_BYTES {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, "it is longer than 1 MiB"));
    }
    let binary =
        || io::Error::new(io::ErrorKind::InvalidData, "it is not a text in UTF-8 or UTF-16");
    decode(&bytes).ok_or_else(binary)
}

/// Opens a file. The hint about a missing permission is added here, because callers keep only the error's text.
fn open(path: &Path) -> io::Result<File> {
    let file = File::open(path).map_err(|error| sandbox::explain(error, path, Access::Read));
    file.map_err(|error| match error.kind() {
        kind @ io::ErrorKind::PermissionDenied => {
            io::Error::new(kind, permission::with_hint(error.to_string()))
        }
        _ => error,
    })
}

/// Decodes text, and removes its byte order marks. Returns `None` if the bytes are not text.
pub(crate) fn decode(bytes: &[u8]) -> Option<String> {
    into_text(bytes.to_vec())
}

/// Like [`decode`], but reuses the buffer if the text is UTF-8.
pub(crate) fn into_text(bytes: Vec<u8>) -> Option<String> {
    let mut text = match bytes[..] {
        [0xff, 0xfe, ..] => utf_16(&bytes, u16::from_le_bytes)?,
        [0xfe, 0xff, ..] => utf_16(&bytes, u16::from_be_bytes)?,
        _ => String::from_utf8(bytes).ok()?,
    };
    // UTF-16 without its mark looks like UTF-8 with zeros.
    if text.contains('\0') {
        return None;
    }
    if text.contains(MARK) {
        text.retain(|character| character != MARK);
    }
    Some(text)
}

fn utf_16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Option<String> {
    let (units, []) = bytes.as_chunks() else { return None };
    char::decode_utf16(units.iter().copied().map(unit)).collect::<Result<_, _>>().ok()
}

/// A text in each form in which it is saved, with the name of the form.
#[cfg(test)]
pub(crate) fn saved_forms(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let crlf = text.replace('\n', "\r\n");
    let marked = format!("{MARK}{crlf}");
    vec![
        ("unchanged", text.into()),
        ("without the last line end", text.trim_end().into()),
        ("with empty lines", format!("\n{text}\n\n").into()),
        ("with spaces around each line", format!("  {}", text.replace('\n', " \n\t")).into()),
        ("CR", text.replace('\n', "\r").into()),
        ("UTF-16 LE", marked.encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("UTF-16 BE", marked.encode_utf16().flat_map(u16::to_be_bytes).collect()),
        ("CRLF", crlf.into()),
        ("CRLF with a byte order mark", marked.into()),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_saved_form_is_the_same_text() {
        for (form, bytes) in saved_forms("nörth\n") {
            assert_eq!(decode(&bytes).as_deref().map(str::trim), Some("nörth"), "{form}");
        }
        for bytes in [&b"n\xf6rth"[..], b"n\0o\0", b"\xff\xfen"] {
            assert_eq!(decode(bytes), None, "{bytes:?}");
        }
    }
}

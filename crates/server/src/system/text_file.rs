//! Reads text as editors, Windows and its shells save it: UTF-8 with or without a byte order mark,
//! and UTF-16 with one.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use super::permission;
use super::sandbox::{self, Access};

/// The size limit for a file with a secret or with certificates, in bytes. A bundle of all public authorities is a
/// quarter of this size.
const FILE_BYTES: u64 = 1024 * 1024;

/// The text of a small file.
pub(crate) fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    open(path)?.take(FILE_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FILE_BYTES {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, "it is longer than 1 MiB"));
    }
    let binary =
        || io::Error::new(io::ErrorKind::InvalidData, "it is not a text in UTF-8 or UTF-16");
    decode(&bytes).map(Cow::into_owned).ok_or_else(binary)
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

/// Decodes text. Returns `None` if the bytes are not text.
pub(crate) fn decode(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    (!is_malformed).then_some(text)
}

/// A text in each form in which it is saved, with the name of the form.
#[cfg(test)]
pub(crate) fn saved_forms(text: &str) -> Vec<(&'static str, Vec<u8>)> {
    let crlf = text.replace('\n', "\r\n");
    let marked = format!("\u{feff}{crlf}");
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
        for bytes in [&b"n\xf6rth"[..], b"\xff\xfen"] {
            assert_eq!(decode(bytes), None, "{bytes:?}");
        }
    }
}

//! The text that `rooms list` prints and `rooms remove` reads. Each room has a line with its id, its size and its last
//! use. The id is the room's key in hexadecimal, from which nobody can open the room.

use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Read};

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use super::index::{Index, RoomKey};
use crate::system::text_file;

/// The length of a time, which is the longest column after the id.
const TIME_CHARACTERS: usize = "2000-01-01T00:00:00Z".len();

/// How much of a wrong word an error shows.
const SHOWN_CHARACTERS: usize = 80;

/// A room's line.
pub(super) struct Listed {
    key: RoomKey,
    bytes: u64,
    used_s: u64,
}

impl Listed {
    pub(super) fn new(key: RoomKey, index: &Index) -> Self {
        Self { key, bytes: index.charge(), used_s: index.renewed.system_s }
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let used = date(self.used_s).unwrap_or_else(|| "-".to_owned());
        write!(out, "{} {} {used}", hex::encode(self.key), self.bytes)
    }
}

/// A time in UTC that sorts as text. Returns `None` after the year 9999.
fn date(unix_s: u64) -> Option<String> {
    let time = OffsetDateTime::from_unix_timestamp(unix_s.try_into().ok()?).ok()?;
    time.format(&Rfc3339).ok()
}

/// Why a list of ids is refused.
#[derive(Debug, thiserror::Error)]
pub(super) enum WrongIds {
    #[error("{0:?} is no room's id, which has 64 hexadecimal digits as in `rooms list`")]
    NoId(String),
    #[error("line {0} of the input is wrong")]
    Line(usize, #[source] Box<Self>),
    #[error("the input is not a text in UTF-8 or UTF-16")]
    NoText,
    #[error("the input can't be read")]
    Io(#[from] io::Error),
}

/// The rooms that the arguments name. The argument `-`, or the lack of any, stands for the lines of `input`.
pub(super) fn read_ids(
    arguments: &[String],
    mut input: impl Read,
) -> Result<BTreeSet<RoomKey>, WrongIds> {
    let mut ids = BTreeSet::new();
    for argument in arguments.iter().filter(|it| *it != "-") {
        ids.extend(ids_in(argument)?);
    }
    if arguments.is_empty() || arguments.iter().any(|it| it == "-") {
        let mut bytes = Vec::new();
        input.read_to_end(&mut bytes)?;
        let text = text_file::decode(&bytes).ok_or(WrongIds::NoText)?;
        let lines = text.lines().flat_map(|line| line.split('\r'));
        for (number, line) in (1..).zip(lines) {
            ids.extend(ids_in(line).map_err(|error| WrongIds::Line(number, Box::new(error)))?);
        }
    }
    Ok(ids)
}

/// The ids in a line. A size and a time may follow an id. Any other word is an error, because it may be a damaged id, or
/// a remark that the room should stay.
fn ids_in(line: &str) -> Result<Vec<RoomKey>, WrongIds> {
    let is_gap = |c: char| c.is_whitespace() || ",;\"".contains(c);
    let mut ids = Vec::new();
    for word in line.split(is_gap).filter(|word| !word.is_empty()) {
        let mut id = RoomKey::default();
        if hex::decode_to_slice(word, &mut id).is_ok() {
            ids.push(id);
        } else if ids.is_empty() || !is_size_or_time(word) {
            return Err(WrongIds::NoId(word.chars().take(SHOWN_CHARACTERS).collect()));
        }
    }
    Ok(ids)
}

fn is_size_or_time(word: &str) -> bool {
    word.len() <= TIME_CHARACTERS && word.chars().all(|c| c.is_ascii_digit() || "-:TZ".contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: [RoomKey; 2] = [[0x1a; 32], [0xb2; 32]];

    fn line(key: RoomKey, used_s: u64) -> String {
        Listed { key, bytes: 325, used_s }.to_string()
    }

    #[test]
    fn a_line_has_three_columns_at_any_date() {
        let id = "1a".repeat(32);
        assert_eq!(line(KEYS[0], 1_800_000_000), format!("{id} 325 2027-01-15T08:00:00Z"));
        assert_eq!(line(KEYS[0], u64::MAX), format!("{id} 325 -"));
    }

    #[test]
    fn ids_and_whole_lines_are_read_in_every_form_in_which_they_are_saved() {
        let [a, b] = KEYS.map(hex::encode);
        for text in [
            format!("{a}\n{b}\n{a}\n"),
            format!("{a} {}\n", b.to_uppercase()),
            format!("\"{a}\";325\n\"{b}\",325\n"),
            KEYS.map(|key| line(key, 0) + "\n").concat(),
        ] {
            for (form, bytes) in text_file::saved_forms(&text) {
                assert_eq!(read_ids(&[], &bytes[..]).unwrap(), KEYS.into(), "{form}: {text}");
            }
        }
    }

    #[test]
    fn the_input_is_read_only_without_arguments_or_for_a_dash() {
        let [a, b] = KEYS.map(hex::encode);
        let read = |arguments: &[String]| read_ids(arguments, b.as_bytes()).unwrap();
        assert_eq!(read(std::slice::from_ref(&a)), [KEYS[0]].into());
        assert_eq!(read(&[a, "-".to_owned()]), KEYS.into());
    }

    #[test]
    fn a_damaged_id_or_a_remark_is_refused_with_its_line() {
        let [a, b] = KEYS.map(hex::encode);
        let cut = &b[1..];
        for wrong in [cut, "325", &format!("{a} {cut}"), &format!("{b} keep"), &format!("#{b}")] {
            let error = read_ids(&[], format!("{a}\r\n\r\n{wrong}\r\n").as_bytes()).unwrap_err();
            assert!(matches!(error, WrongIds::Line(3, _)), "{wrong}: {error}");
        }
    }
}

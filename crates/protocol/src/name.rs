//! A player's name, restricted to text that is safe to show on another player's screen.

use alloc::string::String;
use core::fmt::{self, Write};

use serde::{Deserialize, Serialize};

use crate::limits::NAME_CHARS;

/// A name of 1 to [`NAME_CHARS`] characters, without control or invisible formatting characters,
/// without white space at its ends or doubled within, and with at most two combining marks in a
/// row. At least one of its characters is visible by itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Name(String);

/// Why a text is not a valid name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NameError {
    /// The text has no visible character.
    #[error("a name needs at least one visible character")]
    Empty,
    /// The text is longer than [`NAME_CHARS`] characters.
    #[error("a name has at most {NAME_CHARS} characters")]
    TooLong,
    /// The text has a control character, a formatting character that reorders or hides its
    /// neighbours, a stack of combining marks, or white space that [`Name::clean`] would have removed.
    #[error("a name holds only visible characters, few combining marks and single spaces")]
    Invisible,
}

impl Name {
    /// Makes a name of typed text: removes invisible characters, folds white space, and truncates
    /// to [`NAME_CHARS`] characters, but not within an emoji or between a letter and its marks.
    ///
    /// # Errors
    ///
    /// [`NameError::Empty`] if nothing visible remains.
    pub fn clean(text: &str) -> Result<Self, NameError> {
        let letters = with_flags(text, |(whole, short)| (whole, short));
        let text: String = letters.filter(|&c| !is_within_word(c)).collect();
        let mut name = String::new();
        for word in text.split(|c: char| c.is_whitespace() || is_invisible(c)) {
            // A mark without a letter before it would be drawn over whatever is before the name.
            let mut marks = MARKS;
            let mut is_first = true;
            for c in word.chars() {
                if is_mark(c) {
                    marks += 1;
                } else if !is_joiner(c) {
                    marks = 0;
                }
                if marks > MARKS {
                    continue;
                }
                if is_first && !name.is_empty() {
                    name.push(' ');
                }
                name.push(c);
                is_first = false;
            }
        }
        truncate(&mut name);
        let is_visible = name.chars().any(|c| !is_mark(c) && !is_joiner(c) && c != ' ');
        if is_visible { Ok(Self(name)) } else { Err(NameError::Empty) }
    }

    /// The name as it is sent. [`Display`](fmt::Display) writes it as it is shown, which differs in a few flags.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl TryFrom<String> for Name {
    type Error = NameError;

    /// Accepts a text that is already a valid name, in either its wire form or its displayed form.
    fn try_from(text: String) -> Result<Self, NameError> {
        let text = if text.is_ascii() { text } else { with_flags(&text, |flag| flag).collect() };
        if text.chars().count() > NAME_CHARS {
            return Err(NameError::TooLong);
        }
        let clean = Self::clean(&text)?;
        if clean.0 == text { Ok(clean) } else { Err(NameError::Invisible) }
    }
}

impl From<Name> for String {
    fn from(name: Name) -> Self {
        name.0
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for c in with_flags(&self.0, |(whole, short)| (short, whole)) {
            f.write_char(c)?;
        }
        Ok(())
    }
}

/// The characters of a text, with flags converted. `forms` maps each flag to the pair (form to find, replacement).
fn with_flags(mut rest: &str, forms: fn(Flag) -> Flag) -> impl Iterator<Item = char> {
    let parts = core::iter::from_fn(move || {
        let letter = rest.get(..rest.chars().next()?.len_utf8())?;
        let flag = FLAGS.into_iter().map(forms).find(|(found, _)| rest.starts_with(found));
        let (found, written) = flag.unwrap_or((letter, letter));
        rest = rest.get(found.len()..)?;
        Some(written)
    });
    parts.flat_map(str::chars)
}

type Flag = (&'static str, &'static str);

/// The flags of England, Scotland and Wales, each in its Unicode form and its wire form. Unicode spells them with tag
/// characters, which peers refuse because tags can hide any text. The wire form uses a variation selector instead.
const FLAGS: [Flag; 3] = [
    ("🏴\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}", "🏴\u{fe00}"),
    ("🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}", "🏴\u{fe01}"),
    ("🏴\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}", "🏴\u{fe02}"),
];

/// The invisible characters that stand inside a word, and leave no space when they are removed: the soft hyphen, the
/// Mongolian vowel separator, word joiners, tags, and the selectors of an ideograph's variants.
const fn is_within_word(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{180e}' | '\u{2060}' | '\u{feff}' | '\u{e0000}'..='\u{e0fff}')
}

/// Truncates a text to at most [`NAME_CHARS`] characters, at the end of a grapheme cluster if possible. Clusters follow
/// a simplified form of Unicode Standard Annex 29.
fn truncate(name: &mut String) {
    let Some((limit, _)) = name.char_indices().nth(NAME_CHARS) else { return };
    let mut end = 0;
    let mut before = ' ';
    let mut flag_letters = 0;
    for (at, c) in name.char_indices().take(NAME_CHARS + 1) {
        let is_flag_letter = matches!(c, '\u{1f1e6}'..='\u{1f1ff}');
        flag_letters = if is_flag_letter { flag_letters + 1 } else { 0 };
        let goes_on = is_mark(c)
            || is_joiner(c)
            || is_skin_tone(c)
            || before == ZERO_WIDTH_JOINER
            || (is_flag_letter && flag_letters % 2 == 0);
        if !goes_on {
            end = at;
        }
        before = c;
    }
    name.truncate(if end == 0 { limit } else { end });
    name.truncate(name.trim_end().len());
}

/// Control characters, and the format characters by which a name could reverse the text around it
/// or look like another's: zero-width ones, bidirectional controls, fillers, tags (Unicode
/// Technical Report 36, section 3).
fn is_invisible(c: char) -> bool {
    c.is_control()
        || matches!(c,
            '\u{ad}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{17b4}'..='\u{17b5}'
            | '\u{180e}' | '\u{200b}' | '\u{200e}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{2800}' | '\u{3164}'
            | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}' | '\u{1bca0}'..='\u{1bca3}'
            | '\u{1d173}'..='\u{1d17a}'
            | '\u{e0000}'..='\u{e0fff}')
}

/// The most combining marks in a row: two are in use in living languages (such as Vietnamese, when it
/// is decomposed), and a tall stack covers the lines above and below.
const MARKS: usize = 2;

const ZERO_WIDTH_JOINER: char = '\u{200d}';

/// Whether a character changes the colour of the emoji before it.
const fn is_skin_tone(c: char) -> bool {
    matches!(c, '\u{1f3fb}'..='\u{1f3ff}')
}

/// Whether a character joins others and shows nothing itself: zero-width joiners, which emoji need,
/// and variation selectors.
const fn is_joiner(c: char) -> bool {
    matches!(c,
        '\u{180b}'..='\u{180d}' | '\u{180f}' | '\u{200c}'..='\u{200d}' | '\u{fe00}'..='\u{fe0f}')
}

/// Alternating starts and exclusive ends of the ranges of combining marks: marks that are drawn above or below a letter
/// (combining classes from 200), and the marks of scripts that stack them. Extinct scripts are omitted.
const MARK_EDGES: [u32; 130] = [
    0x300, 0x370, 0x483, 0x48a, 0x591, 0x5be, 0x5bf, 0x5c8, 0x610, 0x61b, 0x64b, 0x660, 0x670,
    0x671, 0x6d6, 0x6ee, 0x730, 0x74b, 0x7eb, 0x7f4, 0x7fd, 0x7fe, 0x816, 0x82e, 0x859, 0x85c,
    0x898, 0x8a0, 0x8ca, 0x900, 0x951, 0x955, 0x9fe, 0x9ff, 0xe31, 0xe32, 0xe34, 0xe3b, 0xe47,
    0xe4f, 0xeb1, 0xeb2, 0xeb4, 0xebd, 0xec8, 0xecf, 0xf18, 0xf1a, 0xf35, 0xf3a, 0xf71, 0xf85,
    0xf86, 0xf88, 0xf8d, 0xfbd, 0xfc6, 0xfc7, 0x108d, 0x108e, 0x135d, 0x1360, 0x17dd, 0x17de,
    0x18a9, 0x18aa, 0x1939, 0x193c, 0x1a17, 0x1a19, 0x1a75, 0x1a80, 0x1ab0, 0x1b00, 0x1b6b, 0x1b74,
    0x1cd0, 0x1cd3, 0x1cd5, 0x1cfa, 0x1dc0, 0x1e00, 0x20d0, 0x2100, 0x2cef, 0x2cf2, 0x2de0, 0x2e00,
    0x302a, 0x3030, 0x3099, 0x309b, 0xa66f, 0xa67e, 0xa69e, 0xa6a0, 0xa6f0, 0xa6f2, 0xa8e0, 0xa8f2,
    0xa92b, 0xa92e, 0xaab0, 0xaab1, 0xaab2, 0xaab5, 0xaab7, 0xaab9, 0xaabe, 0xaac0, 0xaac1, 0xaac2,
    0xfe20, 0xfe30, 0x1d165, 0x1d18c, 0x1d1aa, 0x1d1ae, 0x1d242, 0x1d245, 0x1e000, 0x1e02b,
    0x1e130, 0x1e137, 0x1e2ec, 0x1e2f0, 0x1e8d0, 0x1e8d7, 0x1e944, 0x1e94b,
];

/// Whether a character is drawn over or under the one before it.
fn is_mark(c: char) -> bool {
    MARK_EDGES.partition_point(|&edge| edge <= u32::from(c)) % 2 == 1
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;
    use alloc::string::ToString;

    #[test]
    fn a_typed_name_is_cleaned() {
        let clean = |text: &str| Name::clean(text).map(|name| name.to_string());
        assert_eq!(clean("  Ada \t Lovelace\n"), Ok("Ada Lovelace".into()));
        assert_eq!(clean("a\u{202e}b"), Ok("a b".into()));
        assert_eq!(clean("\u{200b} \u{7}"), Err(NameError::Empty));
        assert_eq!(clean("αβγ👩‍🚀"), Ok("αβγ👩‍🚀".into()), "joined emoji stay whole");
        assert_eq!(clean(&"x".repeat(50)), Ok("x".repeat(NAME_CHARS)));
        assert_eq!(clean("nineteen characters x"), Ok("nineteen characters".into()));
    }

    #[test]
    fn the_flag_of_scotland_does_not_turn_black() {
        for (flag, _) in FLAGS {
            let typed = format!("Isla Catriona Mac {flag}");
            let name = Name::clean(&typed).unwrap();
            assert_eq!(name.to_string(), typed);
            assert!(!name.as_str().chars().any(is_invisible), "peers refuse tags");
            assert_eq!(Name::try_from(name.to_string()).as_ref(), Ok(&name));
            assert_eq!(Name::try_from(String::from(name.clone())), Ok(name));
            assert_eq!(Name::try_from(format!("{flag}\u{e0067}")), Err(NameError::Invisible));
        }
    }

    #[test]
    fn an_invisible_character_inside_a_word_does_not_split_it() {
        for (typed, shown) in [("Jo\u{ad}hanna", "Johanna"), ("葛\u{e0100}城", "葛城")] {
            assert_eq!(Name::clean(typed).unwrap().as_str(), shown);
        }
    }

    #[test]
    fn a_long_name_is_not_cut_within_an_emoji_or_a_letter() {
        let cut = |end: &str| {
            let name = Name::clean(&format!("{}{end}", "x".repeat(NAME_CHARS - 1))).unwrap();
            name.to_string().replace('x', "")
        };
        for whole in ["👩\u{200d}🚀", "👍\u{1f3fd}", "🇪🇸", "e\u{301}", "❤\u{fe0f}"] {
            assert_eq!(cut(whole), "", "{whole}");
        }
        assert_eq!(cut("🚀👩"), "🚀");
        let endless = "👩\u{200d}".repeat(NAME_CHARS);
        assert_eq!(Name::clean(&endless).unwrap().as_str().chars().count(), NAME_CHARS);
    }

    #[test]
    fn stacks_of_combining_marks_are_cut() {
        let clean = |text: &str| Name::clean(text).map(|name| name.to_string());
        assert_eq!(
            clean(&format!("Z{}algo", "\u{30d}".repeat(15))),
            Ok("Z\u{30d}\u{30d}algo".into())
        );
        assert_eq!(clean("Vie\u{302}\u{323}t"), Ok("Vie\u{302}\u{323}t".into()));
        assert_eq!(clean("\u{301}a \u{20dd}b"), Ok("a b".into()), "a mark needs a letter");
        assert_eq!(clean("\u{301}\u{301}"), Err(NameError::Empty));
        let stacked = String::from("a\u{301}\u{301}\u{301}");
        assert_eq!(Name::try_from(stacked), Err(NameError::Invisible));
        for mark in "\u{730}\u{7eb}\u{8e4}\u{951}\u{1cd0}\u{2de0}\u{a670}\u{1d17b}\u{1e000}".chars()
        {
            let marks = |number| String::from(mark).repeat(number);
            assert_eq!(clean(&format!("a{}", marks(19))), Ok(format!("a{}", marks(2))), "{mark:?}");
        }
    }

    #[test]
    fn a_joiner_is_no_letter_for_combining_marks() {
        let clean = |text: &str| Name::clean(text).map(|name| name.to_string());
        for joiner in ['\u{200d}', '\u{fe0f}'] {
            let stacked = format!("a{}", format!("\u{301}\u{301}{joiner}").repeat(5));
            assert_eq!(clean(&stacked), Ok(format!("a\u{301}\u{301}{joiner}")), "{joiner:?}");
            assert_eq!(clean(&format!("b {joiner}\u{301}a")), Ok(format!("b {joiner}a")));
        }
        assert_eq!(clean("1\u{fe0f}\u{20e3}"), Ok("1\u{fe0f}\u{20e3}".into()), "a key with a 1");
    }

    #[test]
    fn a_name_that_shows_nothing_is_empty() {
        for text in ["\u{200d}", "\u{fe0f}\u{200c}", "\u{34f}"] {
            assert_eq!(Name::clean(text), Err(NameError::Empty), "{text:?}");
            assert_eq!(Name::try_from(String::from(text)), Err(NameError::Empty), "{text:?}");
        }
    }

    /// Trojan Source (Boucher and Anderson, 2021) names the controls that reorder the text around them.
    #[test]
    fn controls_that_reorder_text_are_removed() {
        for control in ('\u{202a}'..='\u{202e}').chain('\u{2066}'..='\u{2069}').chain(['\u{200f}'])
        {
            let name = Name::clean(&format!("a{control}b")).map(|name| name.to_string());
            assert_eq!(name, Ok("a b".into()), "{control:?}");
            let taken = Name::try_from(format!("a{control}b"));
            assert_eq!(taken, Err(NameError::Invisible), "{control:?}");
        }
    }

    #[test]
    fn a_decoded_name_must_be_clean_already() {
        let take = |text: &str| Name::try_from(String::from(text));
        assert!(take("Ada").is_ok());
        assert_eq!(take(""), Err(NameError::Empty));
        assert_eq!(take(" Ada"), Err(NameError::Invisible));
        assert_eq!(take(&"x".repeat(NAME_CHARS + 1)), Err(NameError::TooLong));
    }
}

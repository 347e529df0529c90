//! Links and codes as people paste and type them, and as messengers leave them.

pub(crate) use seesaw_protocol::relay::has_relay_parameter;

use crate::view_model::Route;

/// A link or a code that was found in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Pasted {
    /// The address before the query and the fragment, if the text has one with a scheme.
    pub(crate) site: Option<String>,
    /// Where it leads. It is never the landing page.
    pub(crate) route: Route,
    /// Whether the link has the parameter `relay`, which forbids direct connections.
    pub(crate) wants_relay: bool,
}

impl Pasted {
    /// Reads a code, a link, or a message with a link in it.
    pub(crate) fn read(text: &str) -> Self {
        let text = plain(text);
        let (before, fragment) = match text.split_once('#') {
            Some(parts) => parts,
            // Some programs drop the `#`.
            None if site(&text).is_some() => {
                text.trim_end_matches('/').rsplit_once('/').unwrap_or_default()
            }
            None => ("", &*text),
        };
        let route = Some(Route::from_fragment(fragment)).filter(|route| *route != Route::Landing);
        let wants_relay = has_relay_parameter(&text);
        Self { site: site(before), route: route.unwrap_or(Route::Wrong), wants_relay }
    }

    /// Detects a link that was entered in the name field; `None` if the text is a name. A name may look like a code, as
    /// `R4ch3l` does, so a code is never taken from this field.
    pub(crate) fn in_place_of_name(text: &str) -> Option<Self> {
        let pasted = Self::read(text);
        let is_invitation = matches!(pasted.route, Route::Game(_) | Route::Display(_));
        (pasted.site.is_some() || (is_invitation && text.contains('#'))).then_some(pasted)
    }
}

/// The last URL in a text, without its query. An earlier URL may be a redirect that wraps it.
fn site(text: &str) -> Option<String> {
    let has_scheme = |address: &&str| {
        let scheme =
            |it: &str| address.get(..it.len()).is_some_and(|own| own.eq_ignore_ascii_case(it));
        scheme("http://") || scheme("https://")
    };
    let address = (0..text.len()).rev().filter_map(|at| text.get(at..)).find(has_scheme)?;
    address.split(['?', ' ']).next().map(Into::into)
}

/// The text with ASCII in place of its percent-encoded and full-width forms. A link inside a link is encoded twice.
pub(super) fn plain(text: &str) -> String {
    let narrow = |c: char| match c {
        '！'..='～' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        _ => c,
    };
    unescaped(&unescaped(text)).chars().map(narrow).collect()
}

/// Decodes percent escapes. Non-ASCII bytes become spaces: no code has them, and they are mostly dashes and blanks.
fn unescaped(text: &str) -> String {
    let mut parts = text.split('%');
    let mut plain: String = parts.next().unwrap_or_default().into();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).unwrap_or_default();
        match u8::from_str_radix(digits, 16) {
            Ok(byte) => plain.extend(
                [if byte.is_ascii() { byte.into() } else { ' ' }].into_iter().chain(rest.chars()),
            ),
            Err(_) => plain.extend(['%'].into_iter().chain(part.chars())),
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINK: &str = "0123456789abcdefghjkmnpq";

    #[test]
    fn a_link_leads_to_its_game_however_it_was_passed_on() {
        let route = Route::Game(LINK.parse().unwrap());
        for (text, site) in [
            (format!("https://a.example/play/#{LINK}"), Some("https://a.example/play/")),
            (format!("Join me! http://a.example/?x%23{LINK}&y=1"), Some("http://a.example/")),
            (
                format!("https://l.example/?u=https%3A%2F%2Fa.example%2F%2523{LINK}"),
                Some("https://a.example/"),
            ),
            (format!("https://a.example/{LINK}"), Some("https://a.example")),
            (format!("a.example/#{LINK}"), None),
            ("0123-4567-89AB-CDEF-GHJK-MNPQ".into(), None),
            (" 012345 6789ab\u{a0}cdefgh–jkmnpq\n".into(), None),
        ] {
            let site = site.map(Into::into);
            let expected = Pasted { site, route: route.clone(), wants_relay: false };
            assert_eq!(Pasted::read(&text), expected, "{text}");
            let is_link = text.contains('/');
            assert_eq!(Pasted::in_place_of_name(&text), is_link.then_some(expected), "{text}");
        }
    }

    #[test]
    fn a_pasted_link_keeps_its_wish_for_the_relay() {
        let read = |end: &str| Pasted::read(&format!("https://relay/{}", end.replace('@', LINK)));
        for end in ["?relay#@", "?x=1&relay=1#@", "#@?relay", "?x#@&Relay", "#@?relay. Come!"] {
            assert!(read(end).wants_relay, "{end}");
            assert_eq!(read(end).route, Route::Game(LINK.parse().unwrap()), "{end}");
        }
        for end in ["relay#@", "#relay", "?relayed#@", "?x=relay#@"] {
            assert!(!read(end).wants_relay, "{end}");
        }
    }

    #[test]
    fn a_code_is_read_in_any_letter_case_and_grouping() {
        let route = Route::Code { code: "KTW482".parse().unwrap(), is_display: false };
        for text in ["KTW482", "ktw 482", "kt-w4-82", "k t w 4 8 2", "ＫＴＷ　４８２", "#KTW482."]
        {
            assert_eq!(Pasted::read(text).route, route, "{text}");
        }
        for text in ["", "KTW 48", "KTW 4822", "KTW 482 2", "KTW 48S", "https://a.example/", "100%"]
        {
            assert_eq!(Pasted::read(text).route, Route::Wrong, "{text}");
        }
    }

    #[test]
    fn a_name_stays_a_name() {
        let like_codes = ["R4ch3l", "KTW 482", "#TRX777", "Max Mustermann 1998 from Kent"];
        let others = ["Ana", "practice", "#1 fan", "AC/DC", "Maria Magdalena Fernandez Kay"];
        for name in like_codes.into_iter().chain(others) {
            assert_eq!(Pasted::in_place_of_name(name), None, "{name}");
        }
    }
}

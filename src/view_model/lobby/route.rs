//! The routes: what an address asks for. The game is named in the fragment, which browsers do not send to
//! servers; the query names the number of bots of a practice.

use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, JoinCode};

use super::pasted::plain;

/// The number of characters of an invitation.
const INVITATION_LENGTH: usize = 24;

/// The fragment of a practice. It is neither an invitation nor a code.
const PRACTICE: &str = "practice";

/// The fragment of a duel at one device.
const DUEL: &str = "duel";

/// The first word of the fragment of a challenge; the packed ghost follows.
const CHALLENGE: &str = "challenge";

/// The first word of the fragment of the lab, which reads the rest itself.
const LAB: &str = "lab";

/// The second word of the fragment of a game's display.
const DISPLAY: &str = "tv";

/// The address of a practice, for a link on this page.
pub(crate) const PRACTICE_LINK: &str = "#practice";

/// The address of a duel, for a link on this page.
pub(crate) const DUEL_LINK: &str = "#duel";

/// The address of the lab, for a link on this page.
pub(crate) const LAB_LINK: &str = "#lab";

/// The number of bots in a practice, unless the query names another.
const BOTS: u8 = 3;

/// The maximum number of bots that a query can ask for: they fill a screen, and a phone can still run them.
const MAX_BOTS: u8 = 40;

/// The content of the app at an address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Route {
    /// The landing page: the address has no fragment.
    Landing,
    /// A game.
    Game(Invitation),
    /// A game on a big screen, without a player.
    Display(Invitation),
    /// The game that has this code, for a player or for a big screen.
    Code { code: JoinCode, is_display: bool },
    /// A game against bots.
    Practice,
    /// Two people at this device.
    Duel,
    /// A round against the ghost that is packed into this text.
    Challenge(String),
    /// The lab, at this fragment without its `#`.
    Lab(String),
    /// The fragment is not an invitation.
    Wrong,
}

impl Route {
    /// Reads a fragment, with or without its `#`.
    ///
    /// Anything after an invitation is ignored, because programs that detect links often include trailing punctuation
    /// or append their own parameters. An invitation and a code may be written in groups.
    #[must_use]
    pub(crate) fn from_fragment(fragment: &str) -> Self {
        let text = plain(fragment).to_ascii_lowercase();
        let words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        // Check for the lab first, because the words of its history could join into a valid invitation.
        if words.first() == Some(&LAB) {
            return Self::Lab(fragment.strip_prefix('#').unwrap_or(fragment).into());
        }
        if let Some((letters, rest)) = joined(&words, INVITATION_LENGTH)
            && let Ok(invitation) = letters.parse()
        {
            let is_display = rest.first() == Some(&DISPLAY);
            return if is_display { Self::Display(invitation) } else { Self::Game(invitation) };
        }
        if let Some((letters, rest @ ([] | [DISPLAY]))) = joined(&words, join_code::LENGTH)
            && let Ok(code) = letters.parse()
        {
            return Self::Code { code, is_display: !rest.is_empty() };
        }
        match words[..] {
            [] if !fragment.contains('%') => Self::Landing,
            [PRACTICE, ..] => Self::Practice,
            [DUEL, ..] => Self::Duel,
            [CHALLENGE, ref rest @ ..] => {
                Self::Challenge(rest.first().copied().unwrap_or_default().into())
            }
            _ => Self::Wrong,
        }
    }

    /// The route in a query, where a messenger has encoded the `#` of a link.
    #[must_use]
    pub(crate) fn in_query(query: &str) -> Option<Self> {
        let route = Self::from_fragment(plain(query).rsplit_once('#')?.1);
        (!matches!(route, Self::Landing | Self::Wrong)).then_some(route)
    }

    /// The same game for a big screen; [`Self::Wrong`] if this is no game with people.
    #[must_use]
    pub(crate) fn on_display(&self) -> Self {
        match *self {
            Self::Game(invitation) | Self::Display(invitation) => Self::Display(invitation),
            Self::Code { code, .. } => Self::Code { code, is_display: true },
            _ => Self::Wrong,
        }
    }

    /// The fragment of this route, with its `#`; empty if it has none.
    #[must_use]
    pub(crate) fn to_fragment(&self) -> String {
        match self {
            Self::Landing | Self::Wrong => String::new(),
            Self::Game(invitation) => format!("#{invitation}"),
            Self::Display(invitation) => display_link(&format!("#{invitation}")),
            Self::Code { code, is_display: false } => format!("#{code}"),
            Self::Code { code, is_display: true } => display_link(&format!("#{code}")),
            Self::Practice => PRACTICE_LINK.into(),
            Self::Duel => DUEL_LINK.into(),
            Self::Challenge(ghost) => challenge_fragment(ghost),
            Self::Lab(fragment) => format!("#{fragment}"),
        }
    }

    /// A key that differs between links, even for the same game. So a player whose link was out of date enters the game
    /// afresh with a new link.
    #[must_use]
    pub(crate) fn key(&self) -> String {
        match self {
            Self::Game(invitation) | Self::Display(invitation) => invitation.to_string(),
            Self::Challenge(_) | Self::Code { .. } | Self::Duel | Self::Practice => {
                self.to_fragment()
            }
            Self::Landing | Self::Lab(_) | Self::Wrong => String::new(),
        }
    }
}

/// Concatenates the leading words if they add up to exactly `length` characters. Returns that text and the other words.
fn joined<'a>(words: &'a [&'a str], length: usize) -> Option<(String, &'a [&'a str])> {
    let mut letters = String::new();
    let last = words.iter().position(|word| {
        letters += word;
        letters.len() >= length
    })?;
    (letters.len() == length).then(|| (letters, &words[last + 1..]))
}

/// The link to a game's display, by the link to the game.
#[must_use]
pub(crate) fn display_link(game: &str) -> String {
    format!("{game}/{DISPLAY}")
}

/// The fragment of a challenge with this packed ghost, with its `#`.
#[must_use]
pub(crate) fn challenge_fragment(ghost: &str) -> String {
    format!("#{CHALLENGE}/{ghost}")
}

/// The number of bots in a practice, by a query such as `?bots=29`.
#[must_use]
pub(crate) fn bots(query: &str) -> u8 {
    let asked = query.strip_prefix("?bots=").and_then(|number| number.parse().ok());
    asked.map_or(BOTS, |number: u8| number.clamp(1, MAX_BOTS))
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::RoomId;
    use seesaw_protocol::invitation::InviteCode;

    use super::*;

    const INVITATION: Invitation =
        Invitation { room: RoomId::from_random(77), code: InviteCode::from_random(78) };

    #[test]
    fn a_fragment_names_a_game_or_nothing_or_is_wrong() {
        assert_eq!(Route::from_fragment(""), Route::Landing);
        assert_eq!(Route::from_fragment("#"), Route::Landing);
        assert_eq!(Route::from_fragment(&format!("#{INVITATION}")), Route::Game(INVITATION));
        assert_eq!(Route::from_fragment(PRACTICE_LINK), Route::Practice);
        assert_eq!(Route::from_fragment(&format!("#{}", INVITATION.room)), Route::Wrong);
        assert_eq!(Route::from_fragment(&format!("#{INVITATION}0")), Route::Wrong);
        assert_eq!(Route::from_fragment("#%20"), Route::Wrong);
    }

    #[test]
    fn a_link_that_a_chat_program_has_changed_leads_to_the_game() {
        let ends =
            [".", ")", ",", "/", "%20", "&x=1", "?fbclid=IwAR0_x-1", "**", "\u{201d}", ").\n"];
        for end in ends {
            let route = Route::from_fragment(&format!("#{INVITATION}{end}"));
            assert_eq!(route, Route::Game(INVITATION), "{end}");
        }
        assert_eq!(Route::from_fragment(&format!("#/{INVITATION}")), Route::Game(INVITATION));
        let capitals = INVITATION.to_string().to_uppercase();
        assert_eq!(Route::from_fragment(&format!("#{capitals}")), Route::Game(INVITATION));
        assert_eq!(Route::from_fragment("#practice."), Route::Practice);
        assert_eq!(
            Route::from_fragment(&format!("#{INVITATION}/tv).")),
            Route::Display(INVITATION)
        );
        let challenge = Route::Challenge("04f8a".into());
        assert_eq!(Route::from_fragment(&challenge_fragment("04f8a")), challenge);
        assert_eq!(Route::from_fragment("#challenge/04f8a)."), challenge);
        let cut_short = Route::from_fragment("#challenge/");
        assert_ne!(cut_short.key(), Route::Practice.key(), "a practice can follow on it");
    }

    #[test]
    fn a_link_whose_mark_was_encoded_leads_to_the_game() {
        assert_eq!(Route::in_query(&format!("?x%23{INVITATION}")), Some(Route::Game(INVITATION)));
        assert_eq!(Route::in_query("?bots=3&colour=%23fff"), None);
    }

    #[test]
    fn every_route_is_read_from_its_own_fragment() {
        let code = Route::Code { code: "KTW482".parse().unwrap(), is_display: false };
        let game = Route::Game(INVITATION);
        for route in [
            code.on_display(),
            code,
            game.on_display(),
            game,
            Route::Practice,
            Route::Duel,
            Route::Landing,
        ] {
            assert_eq!(Route::from_fragment(&route.to_fragment()), route);
        }
    }

    #[test]
    fn a_link_to_the_lab_keeps_its_history_also_if_that_is_as_long_as_an_invitation() {
        for fragment in [LAB_LINK, "#lab/3mw/r0r0r0r0r0r0r0/1234"] {
            let route = Route::from_fragment(fragment);
            assert!(matches!(route, Route::Lab(_)), "{fragment}");
            assert_eq!(route.to_fragment(), fragment);
        }
    }

    #[test]
    fn a_query_asks_for_bots_within_bounds() {
        let queries =
            ["", "?bots=29", "?bots=1", "?bots=0", "?bots=200", "?bots=999", "?bots=many"];
        assert_eq!(queries.map(bots), [3, 29, 1, 1, 40, 3, 3]);
    }
}

//! Strings about failures, each with the ways out that the page offers.

use game::reception::Answer;
use seesaw_room::{Connection, Ending};

use super::Words;
use crate::view_model::Obstacle;

/// A way out of a failure that the page offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Remedy {
    /// Try the same again.
    TryAgain,
    /// Load the page again.
    Reload,
    /// Ask the host to be let in again after a removal.
    AskHost,
    /// Start a new game.
    StartNew,
    /// Go back to the landing page.
    Back,
    /// Go back to the field for a code.
    OtherCode,
    /// Practise against bots, which needs neither server nor network. It is a link.
    Practise,
    /// Play a duel on this device. It is a link too.
    Duel,
}

impl Remedy {
    /// The button's label.
    #[must_use]
    pub(crate) fn label(self, words: &Words) -> &'static str {
        match self {
            Self::TryAgain => words.try_again(),
            Self::Reload => words.reload(),
            Self::AskHost => words.ask_to_return(),
            Self::StartNew => words.start_a_new_game(),
            Self::Back => words.go_back(),
            Self::OtherCode => words.other_code(),
            Self::Practise => words.practise(),
            Self::Duel => words.two_players(),
        }
    }
}

/// A failure: its description, and the remedies, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) problem: seesaw_catalogue::Passage,
    pub(crate) remedies: &'static [Remedy],
    /// Whether the device is online but can't reach the signalling server.
    pub(crate) is_server_unreachable: bool,
}

impl Failure {
    const fn new(problem: seesaw_catalogue::Passage, remedies: &'static [Remedy]) -> Self {
        Self { problem, remedies, is_server_unreachable: false }
    }
}

/// The failure of a browser without WebRTC, at a server without a relay.
#[must_use]
pub(crate) fn no_web_rtc(words: &Words) -> Failure {
    Failure::new(words.no_web_rtc(), &[Remedy::Practise])
}

/// The failure of an address that can't name a game.
#[must_use]
pub(crate) fn wrong_link(words: &Words) -> Failure {
    Failure::new(words.wrong_link(), &[Remedy::StartNew])
}

/// The failure of a game with friends on a site without a signalling server.
#[must_use]
pub(crate) fn no_server(words: &Words) -> Failure {
    Failure::new(words.no_server(), &[Remedy::Practise, Remedy::Duel])
}

/// The failure to load the second part of the app's code.
#[must_use]
pub(crate) fn not_loaded(words: &Words) -> Failure {
    Failure::new(words.not_loaded(), &[Remedy::Reload])
}

/// The failure to load the page "How it works".
#[must_use]
pub(crate) fn lab_not_loaded(words: &Words) -> Failure {
    Failure::new(words.lab_not_loaded(), &[Remedy::Back, Remedy::Reload])
}

/// The failure of an address whose challenge can't be read.
#[must_use]
pub(crate) fn unreadable_challenge(words: &Words) -> Failure {
    Failure::new(words.unreadable_challenge(), &[Remedy::Practise, Remedy::StartNew])
}

/// The failure of a code that nobody has answered so far, while the page keeps knocking.
#[must_use]
pub(crate) fn unanswered_code(words: &Words) -> Failure {
    Failure::new(words.unanswered_code(), &[Remedy::OtherCode])
}

/// The failure to show for the answer to a knock; `None` if the knock is pending or admitted.
#[must_use]
pub(crate) fn failure_of_knock(words: &Words, answer: Answer, is_online: bool) -> Option<Failure> {
    let problem = match answer {
        Answer::NotYet | Answer::Heard | Answer::Admitted(_) => return None,
        Answer::Unreachable => return Some(failure(words, Ending::ServerUnreachable, is_online)),
        Answer::Unknown => words.unknown_code(),
        Answer::Unanswered => {
            return Some(Failure::new(words.silent_host(), &[Remedy::Reload, Remedy::OtherCode]));
        }
        Answer::Refused => words.not_let_in(),
        Answer::Closed => return Some(failure(words, Ending::Closed, is_online)),
        Answer::TooManyGuesses => words.too_many_codes(),
    };
    Some(Failure::new(problem, &[Remedy::OtherCode, Remedy::TryAgain]))
}

/// As [`failure_of_knock`], for a person who asks to be let in again after a removal, and so has typed no code.
#[must_use]
pub(crate) fn failure_of_knock_after_removal(
    words: &Words,
    answer: Answer,
    is_online: bool,
) -> Option<Failure> {
    let (problem, remedies): (_, &[Remedy]) = match answer {
        // The knock goes to the code of the link, which the host gives up together with the link.
        Answer::Unknown => (words.unanswered_link(), &[Remedy::OtherCode, Remedy::TryAgain]),
        Answer::Refused => (words.not_let_back_in(), &[Remedy::TryAgain, Remedy::StartNew]),
        _ => return failure_of_knock(words, answer, is_online),
    };
    Some(Failure::new(problem, remedies))
}

/// The failure of a snapshot. While the host is absent, the page goes on looking for it.
#[must_use]
pub(crate) fn failure_of(
    words: &Words,
    connection: Connection,
    is_online: bool,
    obstacle: Option<Obstacle>,
) -> Failure {
    match connection {
        Connection::Ended(Ending::NoRoute) if is_online => {
            let problem = match obstacle {
                None => words.no_route(),
                Some(Obstacle::RelayWanted) => words.no_relay_answers(),
                Some(Obstacle::NoRelay | Obstacle::NoWebRtc) => words.no_direct_route(),
            };
            Failure { problem, ..failure(words, Ending::NoRoute, true) }
        }
        Connection::Ended(ending) => failure(words, ending, is_online),
        _ => Failure::new(words.host_absent(), &[Remedy::TryAgain, Remedy::StartNew]),
    }
}

/// The failure that ended a session. A device that is offline is told so, because it can't know whether the server, the
/// game or the route is gone.
#[must_use]
pub(crate) fn failure(words: &Words, ending: Ending, is_online: bool) -> Failure {
    use Remedy::{Practise, Reload, StartNew, TryAgain};
    let (problem, remedies): (_, &[Remedy]) = match ending {
        Ending::ServerUnreachable | Ending::NoRoute if !is_online => {
            (words.offline(), &[TryAgain, Practise])
        }
        Ending::ServerUnreachable => (words.server_unreachable(), &[TryAgain, Practise]),
        Ending::NoRoute => (words.no_route(), &[TryAgain, StartNew]),
        Ending::Version { .. } => (words.version(), &[Reload]),
        Ending::Removed => (words.you_were_removed(), &[Remedy::AskHost, StartNew]),
        Ending::Full => (words.full(), &[TryAgain, StartNew]),
        Ending::Closed => (words.closed(), &[TryAgain, StartNew]),
        Ending::Uninvited => (words.uninvited(), &[StartNew]),
        Ending::Replaced => (words.replaced(), &[Reload]),
        Ending::Left => (words.you_left(), &[TryAgain, StartNew]),
        Ending::OtherApplication => (words.other_application(), &[StartNew]),
        _ => (words.refused(), &[Reload, StartNew]),
    };
    let is_server_unreachable = is_online && matches!(ending, Ending::ServerUnreachable);
    Failure { problem, remedies, is_server_unreachable }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_connection_is_explained_by_what_stands_in_its_way() {
        let words = &Words::english();
        let heading =
            |it| failure_of(words, Connection::Ended(Ending::NoRoute), true, it).problem.heading;
        assert_eq!(heading(None), "The connection breaks off");
        assert_eq!(heading(Some(Obstacle::NoRelay)), "No direct connection");
        assert_eq!(heading(Some(Obstacle::RelayWanted)), "No relay answers");
    }

    #[test]
    fn only_a_device_that_is_online_blames_the_server() {
        let words = &Words::english();
        let ended =
            |ending, is_online| failure_of(words, Connection::Ended(ending), is_online, None);
        assert!(ended(Ending::ServerUnreachable, true).is_server_unreachable);
        assert!(!ended(Ending::ServerUnreachable, false).is_server_unreachable);
        assert!(!ended(Ending::NoRoute, true).is_server_unreachable);

        let knocked = |answer| failure_of_knock(words, answer, true).unwrap();
        assert!(knocked(Answer::Unreachable).is_server_unreachable);
        assert!(!knocked(Answer::Refused).is_server_unreachable);
    }

    #[test]
    fn a_player_without_a_network_is_not_told_that_the_game_is_gone() {
        let words = &Words::english();
        for ending in [Ending::ServerUnreachable, Ending::NoRoute] {
            assert_eq!(failure(words, ending, false).problem.heading, "You are offline");
            assert_ne!(failure(words, ending, true).problem.heading, "You are offline");
        }
        assert_eq!(failure(words, Ending::Removed, false), failure(words, Ending::Removed, true));
    }
}

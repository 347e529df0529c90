//! A situation as the fragment of an address: `#lab/partition/3` for a step of a scene, and
//! `#lab/3mw/r0s01m0/…` for a history, with its setup, its actions and a checksum.

use super::{Action, History, MAX_ACTIONS, Payload, Place, REPLICAS, Rule, SCENES, Setup};

/// The first word of every fragment. The app's routes have it too.
const LAB: &str = "lab";

/// The name of the empty history.
const FREE: &str = "free";

/// The letters of [`Rule::ALL`] and of [`Payload::ALL`].
const RULES: &str = "molasuphr";
const PAYLOADS: &str = "wd";

/// The maximum number of bytes of a fragment that are read: three for an action, and space for the rest.
const MAX_LENGTH: usize = 3 * MAX_ACTIONS + 32;

/// What the page shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Situation {
    Scene(Place),
    Free(History),
}

/// Why a fragment names no situation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LinkError {
    /// The fragment belongs to another page of the app.
    Elsewhere,
    Damaged,
    /// The history has more than [`MAX_ACTIONS`] actions.
    Overlong,
}

impl Situation {
    pub(crate) fn history(&self) -> History {
        match self {
            Self::Scene(place) => place.history(),
            Self::Free(history) => history.clone(),
        }
    }

    /// The fragment, with its `#`.
    pub(crate) fn encode(&self) -> String {
        match self {
            Self::Scene(Place { scene, step }) => {
                format!("#{LAB}/{}/{}", SCENES[*scene].name, step + 1)
            }
            Self::Free(history) if *history == History::default() => format!("#{LAB}/{FREE}"),
            Self::Free(history) => {
                let Setup { replicas, rule, payload } = history.setup();
                let letter = |letters: &'static str, at: usize| &letters[at..=at];
                let rule = letter(RULES, rule as usize);
                let payload = letter(PAYLOADS, payload as usize);
                let setup = format!("{replicas}{rule}{payload}");
                let actions: String = history.actions().iter().map(Action::to_string).collect();
                format!("#{LAB}/{setup}/{actions}/{}", checksum(&setup, &actions))
            }
        }
    }

    /// Reads a fragment. Parameters and punctuation that a messenger has appended do not count.
    pub(crate) fn decode(fragment: &str) -> Result<Self, LinkError> {
        let text = fragment.split(['?', '&']).next().unwrap_or_default();
        let text = text.trim_matches(|letter: char| !letter.is_ascii_alphanumeric());
        if !text.get(..LAB.len()).is_some_and(|first| first.eq_ignore_ascii_case(LAB)) {
            return Err(LinkError::Elsewhere);
        }
        if text.len() > MAX_LENGTH {
            return Err(LinkError::Overlong);
        }
        match text.to_ascii_lowercase().split('/').collect::<Vec<_>>()[..] {
            [LAB] => Ok(Self::Scene(Place::default())),
            [LAB, FREE] => Ok(Self::Free(History::default())),
            [LAB, scene] => place(scene, "1").map(Self::Scene).ok_or(LinkError::Damaged),
            [LAB, scene, step] => place(scene, step).map(Self::Scene).ok_or(LinkError::Damaged),
            [LAB, setup, actions, sum] if sum == checksum(setup, actions) => {
                history(setup, actions).map(Self::Free)
            }
            _ => Err(LinkError::Damaged),
        }
    }
}

fn place(name: &str, step: &str) -> Option<Place> {
    let scene = SCENES.iter().position(|scene| scene.name == name)?;
    let step = step.parse::<usize>().ok()?.checked_sub(1)?;
    (step < SCENES[scene].steps.len()).then_some(Place { scene, step })
}

fn history(setup: &str, actions: &str) -> Result<History, LinkError> {
    let setup = decode_setup(setup).ok_or(LinkError::Damaged)?;
    let actions = Action::decode_all(actions).ok_or(LinkError::Damaged)?;
    if actions.len() > MAX_ACTIONS {
        return Err(LinkError::Overlong);
    }
    let history = History::new(setup).followed_by(&actions);
    if history.actions() == actions { Ok(history) } else { Err(LinkError::Damaged) }
}

fn decode_setup(text: &str) -> Option<Setup> {
    let &[replicas, rule, payload] = text.as_bytes() else { return None };
    Some(Setup {
        replicas: Some(replicas.checked_sub(b'0')?.into()).filter(|it| REPLICAS.contains(it))?,
        rule: Rule::ALL[RULES.find(char::from(rule))?],
        payload: Payload::ALL[PAYLOADS.find(char::from(payload))?],
    })
}

/// Detects a truncated link, which would otherwise often be another valid history. It does not authenticate the sender.
fn checksum(setup: &str, actions: &str) -> String {
    let add = |sum: u16, byte: u8| sum.wrapping_mul(31).wrapping_add(byte.into());
    format!("{:04x}", setup.bytes().chain(actions.bytes()).fold(0, add))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::model::history::tests::{any_history, history};

    /// A fragment with the right checksum.
    fn fragment(setup: &str, actions: &str) -> String {
        format!("#lab/{setup}/{actions}/{}", checksum(setup, actions))
    }

    proptest! {
        #[test]
        fn every_history_is_read_from_its_link(
            history in prop::sample::select(&Rule::ALL[..]).prop_flat_map(any_history),
        ) {
            let situation = Situation::Free(history);
            prop_assert_eq!(Situation::decode(&situation.encode()), Ok(situation));
        }

        #[test]
        fn any_text_is_refused_or_read_whole(
            setup in "[1-6][a-z][wd]|\\PC{0,3}",
            actions in "([lrmxth][0-5]|[sk][0-5]{2}){0,6}|\\PC{0,9}",
        ) {
            if let Ok(Situation::Free(history)) = Situation::decode(&fragment(&setup, &actions)) {
                prop_assert_eq!(Some(history.actions().to_vec()), Action::decode_all(&actions));
            }
        }
    }

    #[test]
    fn every_step_of_a_scene_is_read_from_its_link() {
        for situation in Place::all().map(Situation::Scene) {
            assert_eq!(Situation::decode(&situation.encode()), Ok(situation));
        }
    }

    #[test]
    fn a_link_keeps_its_meaning_in_a_message() {
        let situation = Situation::Free(history(Setup::default(), "r0 l1 s01 t0 h1 m0 x0 k12"));
        let link = situation.encode();
        assert_eq!(link, "#lab/3mw/r0l1s01t0h1m0x0k12/7f18");
        for changed in [format!("{link})."), format!("{link}?fbclid=1"), link.to_uppercase()] {
            assert_eq!(Situation::decode(&changed), Ok(situation.clone()), "{changed}");
        }
    }

    #[test]
    fn a_link_that_is_cut_short_or_has_lost_a_character_is_damaged() {
        let link = fragment("3mw", "r0r0s01m0");
        for at in "#lab/3".len()..link.len() {
            for damaged in [&link[..at], &format!("{}{}", &link[..at], &link[at + 1..])] {
                assert_eq!(Situation::decode(damaged), Err(LinkError::Damaged), "{damaged}");
            }
        }
    }

    #[test]
    fn a_link_to_something_impossible_is_damaged() {
        let histories = [("6mw", ""), ("2mw", "r2"), ("3mw", "m0"), ("3mw", "s11"), ("3hw", "s12")];
        let scenes = ["#lab/twice/0", "#lab/twice/6", "#lab/thrice"].map(String::from);
        for link in histories.map(|(setup, actions)| fragment(setup, actions)).iter().chain(&scenes)
        {
            assert_eq!(Situation::decode(link), Err(LinkError::Damaged), "{link}");
        }
        assert_eq!(Situation::decode("#practice"), Err(LinkError::Elsewhere));
    }

    #[test]
    fn the_longest_history_fits_and_a_longer_one_is_overlong() {
        let read = |action: &str, times| Situation::decode(&fragment("3mw", &action.repeat(times)));
        assert!(read("k01", MAX_ACTIONS).is_ok());
        assert_eq!(read("r0", MAX_ACTIONS + 1), Err(LinkError::Overlong));
        assert_eq!(read("z", 1_000_000), Err(LinkError::Overlong));
    }
}

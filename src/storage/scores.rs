//! The scores that this device remembers. Each name has its own best score, best round and last scores, for each length
//! of rounds, so that people who share the device do not play against each other's records.
//!
//! A key is `seesaw.KIND.SECONDS.OWNER`. The owner is the name in small letters, and is empty for a name that the app has
//! suggested. Versions up to 0.1.3 stored `seesaw.KIND.SECONDS`. Those entries stay where they are and belong to one
//! owner, whose newer entries take precedence.

use game::settings::Settings;
use seesaw_protocol::name::Name;

use super::suggested_name;
use crate::browser;
use crate::browser::storage::Memory;
use crate::view_model::Best;

const BEST: &str = "seesaw.best";

/// The value is a packed ghost.
const BEST_ROUND: &str = "seesaw.best-round";

/// The value is numbers with blanks between them.
const RECENT: &str = "seesaw.recent-scores";

/// The key of the owner of the entries that have no owner in their keys.
const HEIR_KEY: &str = "seesaw.owner-of-old-scores";

/// The key is present once a name has been typed on this device.
const NAMED_KEY: &str = "seesaw.has-typed-name";

/// The key of the owner who has inherited the scores of the suggested name, and has not yet played a round.
const UNPLAYED_KEY: &str = "seesaw.owner-without-a-round";

const KINDS: [&str; 3] = [BEST, BEST_ROUND, RECENT];

/// Gives the scores of earlier versions to the name that was last used. Call this when the app starts, before the name
/// can change.
pub(crate) fn assign_old_scores(last_name: &Name) {
    let has_old_best = |secs| Memory::Person.load(&format!("{BEST}.{secs}")).is_some();
    if Memory::Person.load(HEIR_KEY).is_none() && Settings::ROUND_SECS.into_iter().any(has_old_best)
    {
        Memory::Person.save(HEIR_KEY, &Scores::of(last_name).owner);
    }
}

/// Call this with each name that the person takes. The first one that is typed on this device gets a copy of the scores
/// that were made under the suggested name, unless it has scores of its own. Until a round was played under it, that
/// name may be a slip of the finger, so the copy moves on to the next name.
pub(super) fn pass_to_first_name(name: &Name) {
    let visitor = Scores { owner: String::new() };
    let to = Scores::of(name);
    if let Some(owner) = Memory::Person.load(UNPLAYED_KEY).filter(|it| *it != to.owner) {
        let former = Scores { owner };
        // A page of an earlier version records rounds without removing the key.
        if former.entries() == visitor.entries() {
            former.forget();
            Memory::Person.forget(NAMED_KEY);
        }
        Memory::Person.forget(UNPLAYED_KEY);
    }
    if suggested_name::is(name) || Memory::Person.load(NAMED_KEY).is_some() {
        return;
    }
    Memory::Person.save(NAMED_KEY, "");
    if !to.exist() {
        for (kind, secs, value) in visitor.entries() {
            to.save(kind, secs, &value);
        }
        Memory::Person.save(UNPLAYED_KEY, &to.owner);
    }
}

/// The stored scores of one name. `secs` is always the length of the rounds in seconds.
pub(crate) struct Scores {
    owner: String,
}

impl Scores {
    pub(crate) fn of(name: &Name) -> Self {
        let is_typed = !suggested_name::is(name);
        Self { owner: if is_typed { browser::lower_case(name.as_str()) } else { String::new() } }
    }

    /// Whether this name has any score. A best round is stored only with a best score.
    pub(crate) fn exist(&self) -> bool {
        let has = |secs: u8| [BEST, RECENT].iter().any(|it| self.load(it, secs.into()).is_some());
        Settings::ROUND_SECS.into_iter().any(has)
    }

    pub(crate) fn best(&self, secs: u64) -> Option<u64> {
        self.load(BEST, secs)?.parse().ok()
    }

    /// Records the score of a round. Returns the best score of such rounds.
    #[must_use]
    pub(crate) fn record(&self, secs: u64, balanced: u64) -> Option<Best> {
        self.settle();
        let before = self.best(secs);
        if balanced > before.unwrap_or(0) {
            self.save(BEST, secs, &balanced.to_string());
        }
        Best::after(before, balanced)
    }

    /// The last scores of rounds against bots and ghosts, oldest first.
    pub(crate) fn recent(&self, secs: u64) -> Vec<u64> {
        let text = self.load(RECENT, secs).unwrap_or_default();
        text.split(' ').filter_map(|score| score.parse().ok()).collect()
    }

    pub(crate) fn remember_recent(&self, secs: u64, scores: &[u64]) {
        let scores: Vec<_> = scores.iter().map(u64::to_string).collect();
        self.save(RECENT, secs, &scores.join(" "));
    }

    /// The best round, packed as a ghost.
    pub(crate) fn best_round(&self, secs: u64) -> Option<String> {
        self.load(BEST_ROUND, secs)
    }

    pub(crate) fn remember_best_round(&self, secs: u64, packed: &str) {
        self.save(BEST_ROUND, secs, packed);
    }

    /// Removes all scores of this name.
    pub(crate) fn forget(&self) {
        self.settle();
        let is_heir = self.is_heir();
        for secs in Settings::ROUND_SECS {
            for kind in KINDS {
                Memory::Person.forget(&self.key(kind, secs.into()));
                if is_heir {
                    Memory::Person.forget(&format!("{kind}.{secs}"));
                }
            }
        }
        if is_heir {
            Memory::Person.forget(HEIR_KEY);
        }
    }

    /// Keeps inherited scores from moving on to another name.
    fn settle(&self) {
        if Memory::Person.load(UNPLAYED_KEY).as_ref() == Some(&self.owner) {
            Memory::Person.forget(UNPLAYED_KEY);
        }
    }

    /// Every stored value, with its kind and its length of rounds.
    fn entries(&self) -> Vec<(&'static str, u64, String)> {
        let mut entries = Vec::new();
        for secs in Settings::ROUND_SECS.map(u64::from) {
            for kind in KINDS {
                entries.extend(self.load(kind, secs).map(|value| (kind, secs, value)));
            }
        }
        entries
    }

    fn load(&self, kind: &str, secs: u64) -> Option<String> {
        if let Some(value) = Memory::Person.load(&self.key(kind, secs)) {
            return Some(value);
        }
        let unowned = Memory::Person.load(&format!("{kind}.{secs}"))?;
        if self.is_heir() { Some(unowned) } else { None }
    }

    fn save(&self, kind: &str, secs: u64, value: &str) {
        Memory::Person.save(&self.key(kind, secs), value);
    }

    fn key(&self, kind: &str, secs: u64) -> String {
        format!("{kind}.{secs}.{}", self.owner)
    }

    fn is_heir(&self) -> bool {
        Memory::Person.load(HEIR_KEY).as_ref() == Some(&self.owner)
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;
    use crate::storage::person;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    fn of(name: &str) -> Scores {
        Scores::of(&Name::clean(name).unwrap())
    }

    fn take(name: &str) {
        pass_to_first_name(&Name::clean(name).unwrap());
    }

    #[wasm_bindgen_test]
    fn the_best_score_is_kept_for_each_length_of_rounds() {
        let rounds = [(5, 7, 7, false), (5, 9, 9, true), (5, 8, 9, false), (60, 8, 8, false)];
        for (secs, score, balanced, new) in rounds {
            assert_eq!(of("Ana").record(secs, score), Some(Best { balanced, new }));
        }
        of("Ana").forget();
        assert_eq!([5, 60].map(|secs| of("Ana").best(secs)), [None; 2]);
    }

    #[wasm_bindgen_test]
    fn each_name_has_its_own_scores_in_capitals_or_not() {
        let rounds = [("Zoë", 20), ("Tom", 90), ("ZOË", 25)];
        let bests = rounds.map(|(name, score)| of(name).record(15, score).unwrap().balanced);
        assert_eq!(bests, [20, 90, 25]);
        of("Tom").forget();
        assert_eq!([of("zoë").best(15), of("Tom").best(15)], [Some(25), None]);
        of("Zoë").forget();
    }

    #[wasm_bindgen_test]
    fn a_visitor_keeps_the_scores_when_another_name_is_suggested() {
        let suggest = || {
            Memory::Person.forget("seesaw.name");
            Memory::Person.forget("seesaw.suggested-name");
            Scores::of(&person::suggestion().name)
        };
        suggest().remember_recent(15, &[3, 4]);
        assert_eq!(suggest().recent(15), [3, 4]);
        suggest().forget();
        Memory::Person.forget("seesaw.name");
    }

    #[wasm_bindgen_test]
    fn only_the_first_typed_name_inherits_and_only_if_it_has_no_scores() {
        let visitor = Scores::of(&person::suggested_name());
        for (own, expected) in [(0, [Some(20), None]), (4, [None, None])] {
            Memory::Person.forget(NAMED_KEY);
            let _ = (visitor.record(15, 20), of("Mia").record(30, own));
            pass_to_first_name(&person::suggested_name());
            take("Mia");
            let _ = of("Mia").record(30, 0);
            take("Tom");
            assert_eq!([of("Mia").best(15), of("Tom").best(15)], expected);
            assert_eq!([of("Mia").exist(), of("Tom").exist()], [true, false]);
            of("Mia").forget();
        }
        visitor.forget();
    }

    #[wasm_bindgen_test]
    fn an_inherited_record_follows_a_corrected_name_until_a_round_was_played() {
        let suggested = person::suggested_name();
        let visitor = Scores::of(&suggested);
        let bests = || ["Mai", "Mia", "Tom"].map(|name| of(name).best(15));
        Memory::Person.forget(NAMED_KEY);
        let _ = visitor.record(15, 20);
        ["Mai", "MAI", suggested.as_str(), "Tom", "Mia"].into_iter().for_each(take);
        assert_eq!(bests(), [None, Some(20), None]);
        let _ = of("Mia").record(15, 3);
        take("Tom");
        assert_eq!(bests(), [None, Some(20), None]);
        of("Mia").forget();

        Memory::Person.forget(NAMED_KEY);
        take("Mai");
        of("Mai").save(BEST, 15, "25");
        take("Mia");
        assert_eq!(bests(), [Some(25), None, None], "an earlier version has recorded a round");
        of("Mai").forget();
        visitor.forget();
    }

    #[wasm_bindgen_test]
    fn the_scores_of_earlier_versions_stay_with_the_name_that_was_last_used() {
        for (key, value) in
            [("best.20", "9"), ("best-round.20", "ghost"), ("recent-scores.20", "7 9")]
        {
            Memory::Person.save(&format!("seesaw.{key}"), value);
        }
        for last_name in ["Ana", "Ben"] {
            Memory::Person.save("seesaw.name", last_name);
            assign_old_scores(&person::suggestion().name);
        }
        assert_eq!(of("Ben").best(20), None);
        assert_eq!(of("Ben").best_round(20), None);
        assert!(of("Ben").recent(20).is_empty());
        of("Ben").forget();
        assert_eq!(of("Ana").best(20), Some(9));
        assert_eq!(of("Ana").best_round(20), Some("ghost".into()));
        assert_eq!(of("Ana").recent(20), [7, 9]);
        assert_eq!(of("Ana").record(20, 10), Some(Best { balanced: 10, new: true }));
        of("Ana").forget();
        assert_eq!(of("Ana").best(20), None);
        assert_eq!(of("Ana").best_round(20), None);
        assert!(of("Ana").recent(20).is_empty());
        Memory::Person.forget("seesaw.name");
    }
}

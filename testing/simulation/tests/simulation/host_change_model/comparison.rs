//! The comparison of the model with the code: real sessions play in the simulator, and each change
//! of a tab's [`View`](super::view::View) must be a step that the model allows.

use std::sync::OnceLock;

use super::reach::Allowed;
use super::sessions::Seen;
use super::{AT_ANY_TIME, FALLING, RISING, WHEN_NOTHING_IS_UNDER_WAY, WHILE_ONE_END_RECEIVES, any};

/// The number of seeds that the simulator plays. They take about ten seconds.
///
/// Every transition in these seeds is one step of the model, and so it is in the first 10,000 seeds, which
/// take five minutes.
const SEEDS: u64 = 300;

/// The number of random walks of each kind.
const WALKS: u32 = 10_000;

/// The transitions that sessions made in the simulator.
fn seen() -> &'static Seen {
    static SEEN: OnceLock<Seen> = OnceLock::new();
    SEEN.get_or_init(|| {
        let mut seen = Seen::default();
        (0..SEEDS).for_each(|seed| seen.add(seed));
        seen
    })
}

/// The transitions that the model allows: those from every state with two faults, and those of
/// walks with more faults. The walks find some transitions that need more than two faults. Visiting
/// every state with three would take too long.
fn allowed() -> Allowed {
    let explore = |ids| {
        let mut allowed = Allowed::default();
        allowed.add(&any(ids, 2, WHEN_NOTHING_IS_UNDER_WAY));
        for (faults, under_way) in
            [(5, AT_ANY_TIME), (10, WHILE_ONE_END_RECEIVES), (20, AT_ANY_TIME)]
        {
            allowed.add_walks(&any(ids, faults, under_way), WALKS);
        }
        allowed
    };
    std::thread::scope(|scope| {
        let falling = scope.spawn(|| explore(FALLING));
        let mut allowed = explore(RISING);
        allowed.extend(falling.join().expect("the exploration does not panic"));
        allowed
    })
}

mod tests {
    use super::{AT_ANY_TIME, RISING, SEEDS, WALKS, WHEN_NOTHING_IS_UNDER_WAY};
    use super::{allowed, any, seen};
    use crate::host_change_model::model::Game;
    use crate::host_change_model::reach::Allowed;
    use crate::host_change_model::rules::Flaw;

    /// The minimum number of inputs that must have been compared. A projection that skips everything
    /// would never fail.
    const MIN_COMPARED: u64 = SEEDS * 1_000;

    #[test]
    fn sessions_do_only_what_the_model_allows() {
        let seen = seen();
        let allowed = allowed();
        println!("{seen}; {allowed}");
        assert!(seen.compared() > MIN_COMPARED, "too little was compared: {seen}");
        if let Some((transition, sighting)) = seen.not_in(&allowed).next() {
            panic!("{sighting}: the model does not allow\n{transition}");
        }
    }

    /// If a rule is missing from the model, the comparison fails: for each of these flaws, sessions
    /// make transitions that the correct model allows and the flawed one does not.
    #[test]
    fn a_flaw_in_the_model_is_found() {
        let explore = |game: Game| {
            let mut allowed = Allowed::default();
            allowed.add(&Game { faults: 1, under_way: WHEN_NOTHING_IS_UNDER_WAY, ..game });
            allowed.add_walks(&game, WALKS);
            allowed
        };
        let correct = any(RISING, 5, AT_ANY_TIME);
        let allowed = explore(correct);
        for flaw in [Flaw::AnybodyClaims, Flaw::NobodyStepsDown] {
            let flawed = explore(Game { flaw: Some(flaw), ..correct });
            let found = seen().not_in(&flawed).filter(|(found, _)| allowed.contains(found)).count();
            println!("{flaw:?}: {found} transitions");
            assert!(found > 0, "no transition shows that the model has the flaw {flaw:?}");
        }
    }
}

//! The guided scenes. A scene lists only actions; its results come from replaying them.

use super::Rule::{
    self, Add, Handoff, LastWriter, Maximum, ObservedRemove, Overwrite, PairOfSets, Signed, Union,
};
use super::{Action, History, Payload, Setup};

/// A few steps, each with a sentence in `text`.
pub(crate) struct Scene {
    /// Its name in a link.
    pub(crate) name: &'static str,
    replicas: usize,
    /// For each step, the rule under which the history is shown, and the actions that the step adds.
    pub(crate) steps: &'static [(Rule, &'static str)],
}

pub(crate) const SCENES: [Scene; 9] = [
    Scene {
        name: "converge",
        replicas: 3,
        steps: &[
            (Maximum, ""),
            (Maximum, "r0 r0 r0 r1 r1 r2 r2 r2 r2 r2"),
            (Maximum, "s01 s02 s10 s12 s20 s21"),
            (Maximum, "m0 m0"),
            (Maximum, "m3 m1 m0 m0"),
        ],
    },
    Scene {
        name: "overwrite",
        replicas: 2,
        steps: &[(Overwrite, "r0 r1"), (Overwrite, "s01 m0"), (Overwrite, "s10 m0"), (Maximum, "")],
    },
    Scene {
        name: "clock",
        replicas: 2,
        steps: &[
            (LastWriter, "r0"),
            (LastWriter, "r1 r1 r1"),
            (LastWriter, "s01 s10 m0 m0"),
            (Maximum, ""),
        ],
    },
    Scene {
        name: "twice",
        replicas: 2,
        steps: &[(Add, "r0 r0 r0 s01"), (Add, "t0"), (Add, "m0"), (Add, "m0"), (Maximum, "")],
    },
    Scene {
        name: "partition",
        replicas: 3,
        steps: &[
            (Maximum, "k02 k12"),
            (Maximum, "r0 r0 r1 r2 r2 r2 r2 r2 l2"),
            (Maximum, "s01 s10 m0 m0"),
            (Maximum, "k12 s12 s21"),
            (Maximum, "m0 m0"),
            (Maximum, "s10 m0"),
        ],
    },
    Scene {
        name: "decrement",
        replicas: 2,
        steps: &[
            (Signed, "r0 r0 r0"),
            (Signed, "s01 m0"),
            (Signed, "l0"),
            (Signed, "s10 m0"),
            (Maximum, "s01 m0"),
        ],
    },
    Scene {
        name: "game",
        replicas: 2,
        steps: &[
            (Maximum, "r0 r0 l0 l0 l0 l0"),
            (Maximum, "r1 r1 r1 r1 r1 l1 l1 l1 l1"),
            (Maximum, "s01 s10 m0 m0"),
            (Maximum, ""),
        ],
    },
    Scene {
        name: "removal",
        replicas: 2,
        steps: &[
            (Union, "r0 r1"),
            (Union, "s01 s10 m0 m0"),
            (Union, "l0"),
            (Union, "s10 m0"),
            (PairOfSets, "s01 m0"),
            (PairOfSets, "r0 s01 m0"),
            (ObservedRemove, ""),
        ],
    },
    Scene {
        name: "handoff",
        replicas: 2,
        steps: &[
            (Handoff, "r1 r1 r1 r1 r1"),
            (Handoff, "s10 m0"),
            (Handoff, "s01 m0"),
            (Handoff, "s10 m0"),
            (Handoff, "s01 m0"),
        ],
    },
];

/// A step of a scene, both from 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Place {
    pub(crate) scene: usize,
    pub(crate) step: usize,
}

impl Place {
    /// The history at the end of this step.
    pub(crate) fn history(self) -> History {
        let Scene { replicas, steps, .. } = SCENES[self.scene];
        let script: String = steps[..=self.step].iter().map(|(_, actions)| *actions).collect();
        let actions = Action::decode_all(&script).expect("a test reads every scene");
        let setup = Setup { replicas, rule: steps[self.step].0, payload: Payload::Whole };
        History::new(setup).followed_by(&actions)
    }

    /// The next step, which after the last one is the first of the next scene.
    pub(crate) fn next(self) -> Option<Self> {
        if self.is_last_step() {
            let scene = self.scene + 1;
            return (scene < SCENES.len()).then_some(Self { scene, step: 0 });
        }
        Some(Self { step: self.step + 1, ..self })
    }

    /// The step before, in the same scene.
    pub(crate) fn previous(self) -> Option<Self> {
        Some(Self { step: self.step.checked_sub(1)?, ..self })
    }

    pub(crate) fn is_last_step(self) -> bool {
        self.step + 1 == SCENES[self.scene].steps.len()
    }

    /// All steps of all scenes.
    #[cfg(test)]
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        core::iter::successors(Some(Self::default()), |place| place.next())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Assessment, Label, Replica, World};

    /// The world after each step of a scene.
    fn worlds(name: &str) -> Vec<World> {
        let steps = Place::all().filter(|place| SCENES[place.scene].name == name);
        steps.map(|place| place.history().replay()).collect()
    }

    /// The replicas' values after each step.
    fn values(name: &str) -> Vec<Vec<i64>> {
        let values = |world: &World| world.replicas().iter().map(Replica::value).collect();
        worlds(name).iter().map(values).collect()
    }

    #[test]
    fn every_action_of_a_scene_is_possible_and_its_end_is_right() {
        for place in Place::all().filter(|place| place.is_last_step()) {
            let Scene { name, steps, .. } = SCENES[place.scene];
            let script = steps.iter().flat_map(|(_, step)| Action::decode_all(step).unwrap());
            assert_eq!(place.history().actions(), script.collect::<Vec<_>>(), "{name}");
            let assessment = Assessment::of(&place.history().replay());
            assert!(assessment.agree, "{name}: {assessment:?}");
            assert!(!assessment.is_wrong(), "{name}: {assessment:?}");
        }
    }

    #[test]
    fn the_scenes_of_counters_show_what_their_sentences_say() {
        assert_eq!(values("converge")[2..], [[3, 2, 5], [3, 5, 8], [10, 10, 10]]);
        assert_eq!(values("overwrite"), [[1, 1], [1, 1], [1, 1], [2, 2]]);
        assert_eq!(values("clock"), [[1, 0], [1, 3], [1, 1], [4, 4]]);
        assert_eq!(values("twice")[2..], [[3, 3], [3, 6], [3, 3]]);
        assert_eq!(values("partition")[3..], [[3, 3, 4], [3, 7, 7], [7, 7, 7]]);
        assert_eq!(values("decrement")[1..], [[3, 3], [2, 3], [3, 3], [2, 2]]);
    }

    #[test]
    fn replicas_with_one_value_and_different_tables_do_not_agree() {
        assert!(!Assessment::of(&worlds("overwrite")[0]).agree);
    }

    #[test]
    fn the_games_example_has_scores_of_2_and_4_and_a_pot_of_7() {
        let balanced = |world: &World| [0, 1].map(|id| world.replicas()[id].balanced().unwrap());
        let worlds = worlds("game");
        assert_eq!([balanced(&worlds[1]), balanced(&worlds[2])], [[2, 4], [7, 7]]);
    }

    #[test]
    fn only_an_observed_remove_set_keeps_both_a_removal_and_a_return() {
        assert_eq!(values("removal")[1..], [[2, 2], [1, 2], [2, 2], [1, 1], [1, 1], [2, 2]]);
        let lost: Vec<_> = worlds("removal").iter().map(|it| Assessment::of(it).lost).collect();
        assert_eq!(lost, [0, 0, 0, 1, 0, 1, 0]);
    }

    #[test]
    fn a_handoff_goes_by_a_slot_and_a_token_and_leaves_neither() {
        let extra_rows = |world: &World| -> Vec<Label> {
            let rows = world.replicas().iter().flat_map(|it| it.table().rows.into_iter().skip(1));
            rows.map(|(label, _)| label).collect()
        };
        let slot = Label::Slot(1);
        let token = Label::Token;
        let rows: Vec<_> = worlds("handoff").iter().map(extra_rows).collect();
        assert_eq!(rows, [vec![], vec![slot], vec![slot, token], vec![token], vec![]]);
        assert_eq!(values("handoff")[4], [5, 5]);
    }
}

//! Which paths the players of a run have: whether the server has a relay, who is behind a firewall, and what goes
//! wrong with the paths.

use game::Input;
use practice::random::Rng;

use crate::fault::{Fault, FaultKind};
use crate::plan::{Plan, victim, when};

/// How a player's browser and network can reach other players.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Directly and through the relay.
    #[default]
    Open,
    /// Its network lets no direct path through.
    Firewalled,
    /// Its browser has no WebRTC.
    WithoutWebRtc,
    /// An extension has replaced WebRTC by functions that do nothing.
    SilentWebRtc,
    /// Its page is of a release that knows no relay.
    WithoutRelay,
}

impl Reach {
    /// Whether its page ever gets an input.
    pub(crate) fn lets_through(self, input: &Input) -> bool {
        self != Self::SilentWebRtc || !matches!(input, Input::Described { .. })
    }
}

impl Plan {
    /// The same plan, in three of four runs with a relay. Any two players have a path while no fault is active.
    ///
    /// The draws have a stream of their own, so a seed has the same players and faults with and without them.
    pub(crate) fn with_paths(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(!seed);
        let reaches: &[Reach] = match rng.below(20) {
            0..5 => return self,
            5..9 => &[Reach::Open],
            9..11 => &[Reach::Open, Reach::WithoutRelay],
            11..14 => &[Reach::Firewalled],
            _ => &MIXED,
        };
        self.has_relay = true;
        for player in &mut self.players {
            player.reach = rng.pick(reaches);
        }
        for _ in 0..rng.pick(&[0, 0, 1, 1, 2, 3]) {
            let (when, victim) = (when(rng), victim(rng, self.players.len()));
            self.faults.push(Fault { when, victim, kind: path_fault(rng) });
        }
        self
    }

    /// The same plan with a relay, which nobody needs.
    pub(crate) fn with_relay(self) -> Self {
        Self { has_relay: true, ..self }
    }
}

const MIXED: [Reach; 8] = [
    Reach::Open,
    Reach::Open,
    Reach::Open,
    Reach::Open,
    Reach::Firewalled,
    Reach::Firewalled,
    Reach::WithoutWebRtc,
    Reach::SilentWebRtc,
];

fn path_fault(rng: &mut Rng) -> FaultKind {
    match rng.below(5) {
        0 | 1 => FaultKind::DirectPathsDie { span: rng.millis(300, 30_000) },
        2 | 3 => FaultKind::Move { is_noticed: rng.percent(50) },
        _ => FaultKind::ServerDown { span: rng.millis(50, 3_000) },
    }
}

//! The false entries and messages that need no random choice.

use game::Writer;
use game::commitment::{Seal, SealHash};
use game::delta::{Count, Delta, RoundDelta};
use game::message::{self, Message, Report};
use game::stage::RoundId;
use seesaw_proof::chain::Element;
use seesaw_proof::ideal;
use seesaw_proof::key::{Secret, SignedBy, Statement};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::peer::Present;
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};

use crate::scene::Scene;
use crate::tab::Tab;

pub(super) fn counts(round: RoundId, replica: Replica, positive: u32, negative: u32) -> Message {
    let counts = vec![Count { replica, positive, negative, elements: Default::default() }];
    let round = RoundDelta { counts, ..RoundDelta::new(round) };
    Message::Delta(Delta { rounds: vec![round], ..Delta::default() })
}

pub(super) fn push(delta: Delta, last: bool) -> Message {
    Message::Push { delta, last }
}

/// Presence as a host sends it that has no guests.
pub(super) fn alone(player: PlayerId) -> Message {
    let players = vec![Present { player, round_trip_ms: None }];
    Message::Presence(Report { players, ..Report::default() })
}

pub(super) fn profile(player: PlayerId) -> (PlayerId, StampedProfile) {
    let profile: Profile = seesaw_room::profile("mallory", 3).expect("a visible name");
    (player, StampedProfile { stamp: u32::MAX, profile, signed_by: None })
}

pub(super) fn count(round: RoundId, replica: Replica, presses: u32) -> RoundDelta {
    let elements = Default::default();
    let counts = vec![Count { replica, positive: presses, negative: presses, elements }];
    RoundDelta { counts, ..RoundDelta::new(round) }
}

pub(super) fn seal(round: RoundId, replica: Replica) -> RoundDelta {
    let seals = vec![Seal { replica, unused: 1, element: Element::from([7; 8]) }];
    RoundDelta { seals, ..RoundDelta::new(round) }
}

/// The hash of a seal that the replica will not show.
pub(super) fn seal_hash(round: RoundId, replica: Replica) -> SealHash {
    let seal = Seal { replica, unused: 1, element: Element::default() };
    SealHash::new(round, (1, 1), seal)
}

/// A little more than another replica has pressed, with the last proof that `me` has seen.
pub(super) fn more_presses(
    scene: &Scene,
    me: Replica,
    victim: Replica,
    more: u32,
) -> Option<RoundDelta> {
    let state = scene.tabs.of_player(me.player)?.session()?.state();
    let mut round = state.whole().rounds.pop()?;
    round.counts.retain(|count| count.replica == victim && victim.player != me.player);
    let count = round.counts.first_mut()?;
    count.positive = count.positive.saturating_add(more);
    Some(RoundDelta { counts: round.counts, ..RoundDelta::new(round.round) })
}

/// More presses of a player in a round that it has sealed, by the chains to which it has committed itself
/// or by others.
pub(super) fn contradiction(page: &Tab, is_committed: bool) -> Option<RoundDelta> {
    let state = page.session()?.state();
    let record = state.stage()?;
    let replica = page.replica();
    let round = state.rounds().filter(|&round| state.is_sealed(round, replica.player)).last()?;
    let length = record.settings.round_length();
    let secret = if is_committed { page.secret().clone() } else { Secret([7; 32]) };
    let writer = Writer::new(round, replica, &secret, length);
    let (positive, negative) = state.count(round, replica);
    Some(proved(page, &writer, positive + 5, negative + 5))
}

/// A count of the player in a tab, with all that proves it.
pub(super) fn proved(page: &Tab, writer: &Writer, positive: u32, negative: u32) -> RoundDelta {
    let round = writer.round();
    let mut commitment = *writer.commitment();
    commitment.signed_by = Some(sign(page, commitment.statement(round)));
    let counts = writer.count(positive, negative).into_iter().collect();
    RoundDelta { commitments: vec![commitment], counts, ..RoundDelta::new(round) }
}

/// The number of the term after the highest one that a page knows.
pub(super) fn next_number(page: &Tab) -> u32 {
    let known = page.session().and_then(|session| session.state().host_term());
    known.map_or(1, |known| known.number.saturating_add(1))
}

/// A term with the signature of the player in a tab, whoever its host is.
pub(super) fn claim(page: &Tab, term: Term) -> Claim {
    Claim { term, signed_by: Some(sign(page, term.statement())) }
}

/// A member with the signature of the player in a tab: another player at a seat that can be, or that player itself
/// at one that can't.
pub(super) fn member(page: &Tab, player: PlayerId) -> Member {
    let seat = if player == page.player() { u32::MAX } else { 9 };
    Member { player, seat, request: Some(sign(page, Member::statement(player))) }
}

/// A removal in the name of an earlier host, with the signature of the player in a tab.
pub(super) fn removal(page: &Tab, player: PlayerId, host: Replica) -> Removal {
    let term = Term { number: 0, host };
    Removal { player, term, signed_by: sign(page, Removal::statement(player, term)) }
}

fn sign(page: &Tab, statement: Statement) -> SignedBy {
    SignedBy { key: page.key(), signature: ideal::sign(page.key(), statement) }
}

pub(super) fn encode(message: &Message) -> Vec<u8> {
    message::encode(message).unwrap_or_default()
}

//! A model check of the change of host, and a comparison of the model with the code.
//!
//! # The model
//!
//! The simulator samples orders of events. This model visits *every* state of a small game. A state
//! consists of three players, numbered in the order of succession, with what each knows of terms
//! and of who is connected; of the links between them, with the hellos, claims and presence lists
//! on each in order; and of the host addresses at the signalling server. The game's own code judges
//! every claim, and the transitions are modelled by hand ([`rules`]).
//! The tabs act in any order ([`steps`]) while a number of faults happen: a tab crashes, a page is
//! hidden, one player no longer receives from another, a player is cut off from all others, the
//! server stops, a timeout fires too early. A player that is away may return at any time or never,
//! and each cut may be repaired at any time or never.
//!
//! **Properties.** [`model`] has seven. Among them: no two hosts hold the same term, and from each
//! state in which every fault is over the game comes to rest, with one host at the first host
//! address and every other player its guest. The latter is shown for one order of steps from each
//! such state. Since a game at rest stays at rest, a game whose steps come in random order, within
//! the bounds, comes to rest with probability 1.
//!
//! **What is omitted.**
//! - Time: a message may be under way for any time, and timeouts are longer than what they wait
//!   for, except by a fault. A host gives its place back only while nothing is under way: the player that has
//!   returned must first exchange pings for half a second. That player may return at any time.
//! - Counts and stages, which a change of host does not touch.
//! - Newcomers, removed players and byzantine players.
//! - Negotiation: dialling a player that can be reached opens a link at once, and two players have
//!   one link.
//! - The transport of digests, which are received at once.
//! - One of the three host addresses, and that a host stays the incumbent while the server is down.
//!
//! **Bounds.** Each test names its own: the number and kinds of faults, and whether they may happen
//! while messages are under way. Twelve rules are broken on purpose, one at a time, and a property
//! must fail for each. Two further rules only save time, which the model does not have, and no
//! property within these bounds depends on them: a host dials another that it has been told of, and
//! the term of a player's former incarnation counts as over.
//!
//! # The comparison with the code
//!
//! Something must notice when the transitions of [`rules`] and the session differ. Both are
//! projected to one abstraction, a [`View`](view::View) of a tab: its part in the game, whether it
//! is linked with the holder of the term that it knows, who is first in the list of connected
//! players and in the line of succession, and whether it is alone. A transition is a view
//! before, a view after, and how the known term changed between them: it was claimed, or raised to
//! another's.
//!
//! - [`reach`] collects the transitions that the model allows: of each step from every state with
//!   two faults, and of random walks with more faults, which reach further states.
//! - [`sessions`] collects the transitions that real sessions make in the simulator, one for each
//!   input of a session, and says which inputs it skips and why.
//! - [`comparison`] fails if sessions make a transition that no step of the model makes. One input
//!   is one step: no sequence of steps is needed to explain what a session did.
//!
//! The comparison notices what a view contains. It says nothing about which message a transition
//! needs, which messages a tab sends, or when, and it does not require sessions to do everything
//! that the model allows.

mod comparison;
mod model;
mod reach;
mod rules;
mod sessions;
mod steps;
mod view;
mod world;

use stateright::{Checker, HasDiscoveries, Model};

use model::{
    COMES_TO_REST, Game, NO_HOST_STEPS_DOWN_ON_HEARSAY, ONE_HOST_PER_TERM, ONLY_SUCCESSOR_CLAIMS,
    STAYS_AT_REST, TERMS_RISE,
};
use rules::Flaw;
use world::PLAYERS;

/// The ids rise in the order of succession.
const RISING: [u8; PLAYERS] = [0, 1, 2];
/// The ids fall in the order of succession.
const FALLING: [u8; PLAYERS] = [2, 1, 0];

/// Any step may happen, however many messages are under way.
const AT_ANY_TIME: usize = usize::MAX;
/// Any step may happen while messages are under way to at most two ends of links. Otherwise they are
/// delivered first, in any order between ends.
const WHILE_TWO_ENDS_RECEIVE: usize = 2;
/// The same for one end.
const WHILE_ONE_END_RECEIVES: usize = 1;
/// All messages are delivered first.
const WHEN_NOTHING_IS_UNDER_WAY: usize = 0;

/// A model with this number of faults of any kind.
fn any(ids: [u8; PLAYERS], faults: u8, under_way: usize) -> Game {
    Game { ids, flaw: None, faults, only_departures: false, under_way }
}

/// A model with this number of tabs that disappear or pages that are hidden.
fn departures(ids: [u8; PLAYERS], faults: u8, under_way: usize) -> Game {
    Game { only_departures: true, ..any(ids, faults, under_way) }
}

/// Checks every property in every state, and that there are at least this many states: a model in
/// which nothing can happen has every property.
fn holds(game: Game, at_least: usize) {
    let checker = game.checker().finish_when(HasDiscoveries::AnyFailures).spawn_bfs().join();
    checker.assert_properties();
    let states = checker.unique_state_count();
    println!("{states} states, {} steps", checker.state_count());
    assert!(states >= at_least, "{states} states are too few for these faults");
}

#[test]
fn one_fault_of_any_kind_while_two_link_ends_receive() {
    holds(any(RISING, 1, WHILE_TWO_ENDS_RECEIVE), 300_000);
}

#[test]
fn two_faults_of_any_kinds_while_no_message_is_under_way() {
    holds(any(RISING, 2, WHEN_NOTHING_IS_UNDER_WAY), 450_000);
    holds(any(FALLING, 2, WHEN_NOTHING_IS_UNDER_WAY), 450_000);
}

#[test]
fn two_tabs_disappear_while_one_link_end_receives() {
    holds(departures(FALLING, 2, WHILE_ONE_END_RECEIVES), 450_000);
}

#[test]
fn three_tabs_disappear_while_no_message_is_under_way() {
    holds(departures(RISING, 3, WHEN_NOTHING_IS_UNDER_WAY), 300_000);
}

/// With one fault, only the successor claims.
#[test]
fn one_tab_disappears_at_any_time() {
    holds(departures(RISING, 1, AT_ANY_TIME), 3_000);
}

/// Checks that a property fails if this rule is broken.
fn breaks(flaw: Flaw, property: &'static str, game: Game) {
    let game = Game { flaw: Some(flaw), ..game };
    let found = HasDiscoveries::AnyOf([property].into());
    let checker = game.checker().finish_when(found).spawn_bfs().join();
    assert!(
        checker.discovery(property).is_some(),
        "with {flaw:?} the property \"{property}\" still holds"
    );
}

#[test]
fn each_broken_rule_breaks_a_property() {
    let one = || any(RISING, 1, WHEN_NOTHING_IS_UNDER_WAY);
    breaks(Flaw::TermsWithoutReplica, ONE_HOST_PER_TERM, one());
    breaks(Flaw::TermsFall, TERMS_RISE, one());
    breaks(Flaw::HostsBelieveHearsay, NO_HOST_STEPS_DOWN_ON_HEARSAY, one());
    breaks(Flaw::AnybodyClaims, ONLY_SUCCESSOR_CLAIMS, departures(RISING, 1, AT_ANY_TIME));
    breaks(Flaw::NobodyStepsDown, COMES_TO_REST, one());
    breaks(Flaw::NobodyDialsHostAddresses, COMES_TO_REST, one());
    breaks(Flaw::NoTimeout, COMES_TO_REST, any(RISING, 2, WHEN_NOTHING_IS_UNDER_WAY));
    breaks(Flaw::DigestsWithoutTerm, COMES_TO_REST, any(RISING, 1, WHILE_ONE_END_RECEIVES));
    breaks(Flaw::PresenceReportedOnce, COMES_TO_REST, any(RISING, 1, WHILE_ONE_END_RECEIVES));
    breaks(Flaw::AnyLinkIsTheHosts, STAYS_AT_REST, one());
    breaks(Flaw::EverybodyIsIncumbent, COMES_TO_REST, one());
    breaks(Flaw::EndlessHandBack, COMES_TO_REST, one());
}

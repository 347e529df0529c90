//! A forbidden message is refused with a reason, and leaves the game's state as it was.

use std::time::Duration;

use game::commitment::Seal;
use game::delta::{Delta, RoundDelta};
use game::message::{Message, Report};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Control, GameEvent, GameState, Phase, limits};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::limits::{MESSAGE_BYTES, PLAYERS, PROTOCOL_VERSION};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{self, Channel, DecodeError, Hello, Refusal};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::{Config, Connection, Ending, Event, Input, Opening, RefusalReason};
use sessions::clients::{GAME, config, key, player};
use sessions::{Clients, entries};

use crate::{ROUND, SECOND, playing, removed_by, replica};

fn hosts_state(clients: &Clients) -> GameState {
    clients.session(0).state().clone()
}

/// Guest 2 sends the host a message. The host must refuse it with this reason, keep its state, and
/// keep the link.
fn assert_refused(
    clients: &mut Clients,
    channel: Channel,
    message: &Message,
    reason: RefusalReason,
) {
    let before = hosts_state(clients);
    clients.forget(0);
    clients.forge(2, 0, channel, message);
    let expected =
        GameEvent::Room(Event::Refused { player: Some(player(2)), refusal: None, reason });
    assert_eq!(clients.events(0), [expected], "{message:?}");
    assert_eq!(hosts_state(clients), before, "{message:?}");
    assert!(clients.link(0, 2).is_some(), "the first refusal does not close the link");
}

fn counts(round: RoundId, index: usize, positive: u32, negative: u32) -> Message {
    Message::Delta(delta(round, index, positive, negative))
}

/// The same as it comes on the live channel.
fn live(clients: &Clients, round: RoundId, index: usize, positive: u32, negative: u32) -> Message {
    entries::live(clients.session(0).state(), &delta(round, index, positive, negative))
}

fn delta(round: RoundId, index: usize, positive: u32, negative: u32) -> Delta {
    let count = entries::count(round, replica(index), positive, negative);
    entries::counts(round, vec![count])
}

/// The count has the proofs of the player who sends it.
#[test]
fn a_count_in_the_name_of_another_player_is_refused() {
    let mut clients = playing();
    let mut forged = delta(ROUND, 2, 9, 9);
    forged.rounds[0].counts[0].replica = replica(1);
    let live = entries::live(clients.session(0).state(), &forged);
    for (channel, message) in Channel::ALL.into_iter().zip([Message::Delta(forged), live]) {
        assert_refused(&mut clients, channel, &message, RefusalReason::FalseProof);
    }
}

#[test]
fn a_seal_in_the_name_of_another_player_is_refused() {
    let mut clients = playing();
    let own = entries::writer(ROUND, replica(2)).and_then(|writer| writer.seal(0, 0));
    let seals = own.into_iter().map(|seal| Seal { replica: replica(1), ..seal }).collect();
    let round = RoundDelta { seals, ..RoundDelta::new(ROUND) };
    let message = Message::Delta(Delta { rounds: vec![round], ..Delta::default() });
    assert_refused(&mut clients, Channel::Control, &message, RefusalReason::FalseProof);
}

#[test]
fn a_profile_of_another_player_is_refused() {
    let mut clients = playing();
    let profile = seesaw_room::profile("Mallory", 3).unwrap();
    let profiles = vec![entries::profile(player(1), 9, profile)];
    let message = Message::Delta(Delta::from(RoomDelta { profiles, ..RoomDelta::default() }));
    assert_refused(&mut clients, Channel::Control, &message, RefusalReason::ForeignProfile);
}

#[test]
fn a_stage_a_term_a_member_and_a_removal_from_a_guest_are_refused() {
    let mut clients = playing();
    let term = Term { number: 9, host: replica(2) };
    let settings = Settings::default();
    let stage = StageRecord::new(ROUND, term, 99, settings, Stage::Podium { last: 1 });
    let member = entries::member(player(99), 0);

    for delta in [
        Delta { stage: Some(stage), ..Delta::default() },
        Delta::from(RoomDelta { claim: Some(entries::claim(term)), ..RoomDelta::default() }),
        Delta::from(RoomDelta { members: vec![member], ..RoomDelta::default() }),
        removed_by(2, &[1]),
    ] {
        let message = Message::Delta(delta);
        assert_refused(&mut clients, Channel::Control, &message, RefusalReason::HostOnly);
    }
}

#[test]
fn a_claim_that_a_guest_passes_on_is_ignored() {
    let mut clients = playing();
    let before = hosts_state(&clients);
    let term = Term { number: 9, host: replica(1) };
    clients.forge(2, 0, Channel::Control, &Message::Room(RoomMessage::Claim(entries::claim(term))));
    assert_eq!(hosts_state(&clients), before);
    assert!(clients.snapshot(0).is_host());
}

#[test]
fn a_count_of_a_round_that_has_not_started_is_refused() {
    let mut clients = playing();
    for round in [RoundId { round_no: 2, ..ROUND }, RoundId { match_no: 2, round_no: 1 }] {
        let message = live(&clients, round, 2, 2, 0);
        assert_refused(&mut clients, Channel::Live, &message, RefusalReason::Untimely);
    }
}

#[test]
fn a_push_that_was_not_asked_for_closes_the_link() {
    let mut clients = playing();
    let before = hosts_state(&clients);
    let delta = removed_by(2, &[1]);
    clients.forge(2, 0, Channel::Control, &Message::Push { delta, last: true });
    assert_eq!(hosts_state(&clients), before);
    assert!(clients.link(0, 2).is_none());
}

#[test]
fn repeated_refusals_close_the_link_for_misconduct() {
    let mut clients = playing();

    for _ in 0..=limits::REFUSALS {
        clients.forge(2, 0, Channel::Control, &Message::Delta(removed_by(2, &[1])));
    }

    assert!(clients.link(0, 2).is_none());
    let told = clients.sent(0).iter().rev().find_map(|sent| match sent.message {
        Message::Room(RoomMessage::Refused(refusal)) => Some(refusal),
        _ => None,
    });
    assert_eq!(told, Some(Refusal::Misconduct));
}

/// The sender may host by now, and its claim be on its way.
#[test]
fn live_counts_of_other_players_do_not_close_the_link() {
    let mut clients = playing();
    for _ in 0..=2 * limits::REFUSALS {
        let message = live(&clients, ROUND, 1, 9, 9);
        clients.forge(2, 0, Channel::Live, &message);
    }
    assert!(clients.link(0, 2).is_some());
}

/// The stage that closed the round may still be on its way to the sender.
#[test]
fn only_many_late_counts_close_the_link() {
    let mut clients = playing();
    let closed = live(&clients, RoundId { match_no: 1, round_no: 2 }, 2, 1, 1);
    for _ in 0..limits::LATE_COUNTS {
        clients.forge(2, 0, Channel::Live, &closed);
    }
    assert!(clients.link(0, 2).is_some());
    clients.forge(2, 0, Channel::Live, &closed);
    assert!(clients.link(0, 2).is_none());
}

/// A page whose clock lags behind sends a refused count at each frame.
#[test]
fn late_counts_at_the_pace_of_an_unmodified_page_never_close_the_link() {
    let mut clients = playing();
    let closed = live(&clients, RoundId { match_no: 1, round_no: 2 }, 2, 1, 1);
    for _ in 0..10 * limits::LATE_COUNTS {
        clients.forge(2, 0, Channel::Live, &closed);
        clients.pass(limits::LIVE_INTERVAL);
        assert!(clients.link(0, 2).is_some());
    }
}

#[test]
fn undecodable_bytes_close_the_link() {
    let long = vec![0; MESSAGE_BYTES + 1];
    for (bytes, error) in [
        (long, DecodeError::TooLong { len: MESSAGE_BYTES + 1 }),
        (vec![4, 0xff, 0xff], DecodeError::Malformed),
        (vec![], DecodeError::Malformed),
    ] {
        let mut clients = playing();
        let before = hosts_state(&clients);
        clients.forget(0);

        clients.forge_bytes(2, 0, Channel::Control, bytes);

        let reason = RefusalReason::Undecodable(error);
        let refusal = Some(Refusal::Malformed);
        let expected = GameEvent::Room(Event::Refused { player: Some(player(2)), refusal, reason });
        assert_eq!(clients.events(0)[0], expected);
        assert!(clients.link(0, 2).is_none());
        let mut after = hosts_state(&clients);
        assert_eq!(after.merge(&before.whole()).changes.counts.len(), 0);
        assert_eq!(after.tallies(ROUND), before.tallies(ROUND), "the round goes on");
    }
}

#[test]
fn a_message_on_the_wrong_channel_closes_the_link() {
    for (channel, message) in [
        (Channel::Live, Message::Room(RoomMessage::Bye)),
        (Channel::Live, Message::Presence(Report::default())),
        (Channel::Control, Message::Room(RoomMessage::Ping { nonce: 1, round_trip_ms: None })),
    ] {
        let mut clients = playing();
        clients.forge(2, 0, channel, &message);
        assert!(clients.link(0, 2).is_none(), "{message:?}");
    }
}

/// A newcomer sends a hello that differs from its true one. The host must refuse it with this reason
/// and keep its state.
fn assert_hello_refused(change: impl Fn(&mut Hello), reason: RefusalReason) {
    let mut clients = playing();
    let before = hosts_state(&clients);
    let profile = seesaw_room::profile("P3", 0).expect("letters are visible");
    let mut hello = Hello {
        version: PROTOCOL_VERSION,
        room: GAME,
        application: game::application_id(),
        key: key(3),
        nonce: Default::default(),
        incarnation: 0,
        request: entries::member(player(3), 0).request,
        profile: entries::profile(player(3), 0, profile).1,
        claim: None,
        has_guests: false,
    };
    change(&mut hello);
    let newcomer = clients.join_mute(config(3, Opening::Join));
    clients.forge(newcomer, 0, Channel::Control, &Message::Room(RoomMessage::Hello(hello)));
    let is_refusal = |event: &GameEvent| matches!(event, GameEvent::Room(Event::Refused { reason: of, .. }) if *of == reason);
    assert!(clients.events(0).iter().any(is_refusal), "{reason}: {:?}", clients.events(0));
    assert!(clients.link(0, newcomer).is_none());
    assert_eq!(hosts_state(&clients), before);
}

#[test]
fn a_false_hello_is_refused() {
    let other_game = RoomId::from_random(5);
    assert_hello_refused(|hello| hello.room = other_game, RefusalReason::OtherRoom);
    assert_hello_refused(|hello| hello.key = key(1), RefusalReason::Impersonation);
    assert_hello_refused(|hello| hello.key = key(0), RefusalReason::Impersonation);
    let theirs = PROTOCOL_VERSION + 1;
    let version = RefusalReason::Undecodable(DecodeError::Version { theirs });
    assert_hello_refused(|hello| hello.version = theirs, version);
}

#[test]
fn a_control_message_before_the_hello_closes_the_link() {
    let mut clients = playing();
    let before = hosts_state(&clients);
    let newcomer = clients.join_mute(config(3, Opening::Join));
    clients.forge(newcomer, 0, Channel::Control, &counts(ROUND, 1, 9, 9));
    assert!(clients.link(0, newcomer).is_none());
    assert_eq!(hosts_state(&clients), before);
}

/// The channels of one end can open before those of the other end. Firefox then reports the peer's
/// hello before it reports that both channels are open.
#[test]
fn a_hello_may_arrive_before_the_channels_are_open() {
    for late in [0, 1] {
        let mut clients = Clients::new();
        clients.open_links_late(player(late));
        clients.join(config(0, Opening::Create), Duration::ZERO);
        let guest = clients.join(config(1, Opening::Join), Duration::ZERO);
        let connected = Connection::Connected { server: true };
        assert_eq!(clients.snapshot(guest).connection, connected, "player {late} is late");
    }
}

/// The two channels of a link are not ordered with respect to each other.
#[test]
fn a_live_message_before_the_hello_is_ignored() {
    let mut clients = playing();
    let before = hosts_state(&clients);
    let newcomer = clients.join_mute(config(3, Opening::Join));
    let message = live(&clients, ROUND, 1, 9, 9);
    clients.forge(newcomer, 0, Channel::Live, &message);
    assert!(clients.link(0, newcomer).is_some());
    assert_eq!(hosts_state(&clients), before);
}

#[test]
fn a_newcomer_learns_which_other_version_the_host_has() {
    let mut clients = Clients::connected(1);
    let theirs = PROTOCOL_VERSION + 7;
    clients.set_version(0, theirs);
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    let ended = Connection::Ended(Ending::Version { theirs });
    assert_eq!(clients.snapshot(newcomer).connection, ended);
}

/// Its stage is of a later term than its host's, and ends much too late.
#[test]
fn a_saved_session_that_can_not_be_true_does_not_keep_the_page_busy() {
    let me = replica(0);
    let [first, later] = [1, 5].map(|number| Term { number, host: me });
    let lobby = RoundId { match_no: 1, round_no: 0 };
    let stage = StageRecord::new(lobby, later, 0, Settings::default(), Stage::Lobby);
    let state = Delta {
        room: RoomDelta {
            claim: Some(entries::claim(first)),
            members: vec![entries::member(me.player, 0)],
            ..RoomDelta::default()
        },
        stage: Some(StageRecord { next_at: Some(RoomTime::from_micros(100_000_000)), ..stage }),
        ..Delta::default()
    };
    let connected: Vec<PlayerId> = Vec::new();
    let now = RoomTime::from_micros(0);
    let format = 16_u32;
    let saved = peer::plain_bytes(&(
        format,
        GAME,
        me.player,
        now,
        &state.room,
        &connected,
        &connected,
        &state,
    ));

    let mut clients = Clients::new();
    let config = Config { saved: Some(saved), incarnation: 1, ..config(0, Opening::Join) };
    let client = clients.join(config, Duration::ZERO);

    assert!(clients.snapshot(client).is_host());
}

/// The page of a player who was in the game in the previous version, which the present one replaces.
fn upgraded(clients: &mut Clients, index: usize, opening: Opening) -> usize {
    let mut saved = clients.saved(index).expect("a member's session is saved").to_vec();
    // The format comes first. This one was never released, so it is not read.
    saved[0] = 13;
    clients.vanish(index);
    let config = Config { saved: Some(saved), incarnation: 1, ..config(index, opening) };
    clients.join(config, Duration::ZERO)
}

/// All pages are loaded again. The player who made the game has left.
#[test]
fn the_players_of_a_game_meet_again_after_an_upgrade() {
    let mut clients = Clients::connected(4);
    clients.pass(SECOND);
    clients.control(0, Control::Leave);
    clients.pass(SECOND);

    let upgraded = [1, 2, 3].map(|index| upgraded(&mut clients, index, Opening::Join));
    clients.pass(10 * SECOND);

    for client in upgraded {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert_eq!(snapshot.host, clients.snapshot(upgraded[0]).host);
        assert_eq!(snapshot.players.iter().filter(|it| it.connected).count(), 3);
    }
}

#[test]
fn the_player_who_made_a_game_joins_the_others_after_an_upgrade() {
    let mut clients = Clients::connected(3);
    clients.pass(SECOND);
    clients.lose_network(0);
    let others = [1, 2].map(|index| upgraded(&mut clients, index, Opening::Join));
    clients.pass(10 * SECOND);
    // The term of their host is higher than the first one of a new game.
    let host = if clients.snapshot(others[0]).is_host() { 0 } else { 1 };
    clients.control(others[host], Control::HandOver(player(2 - host)));
    clients.pass(SECOND);
    let host = Some(player(2 - host));

    let founder = upgraded(&mut clients, 0, Opening::Create);
    clients.pass(10 * SECOND);

    for client in [others[0], others[1], founder] {
        assert_eq!(clients.snapshot(client).host, host, "client {client}");
    }
}

/// The guest would otherwise host a second game, and neither player would be told.
#[test]
fn a_guest_that_is_updated_before_its_host_is_told_and_plays_on_once_both_have_reloaded() {
    let mut clients = playing();
    clients.pass(2 * SECOND);
    let stage = hosts_state(&clients).stage().map(|record| record.round);
    let theirs = PROTOCOL_VERSION - 1;
    clients.vanish(2);
    clients.set_version(0, theirs);

    let told = clients.reload(1, Opening::Join, Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(told).connection, Connection::Ended(Ending::Version { theirs }));

    let host = clients.reload(0, Opening::Create, Duration::ZERO);
    let guest = clients.reload(told, Opening::Join, Duration::ZERO);
    clients.pass(5 * SECOND);
    for client in [host, guest] {
        assert_eq!(clients.snapshot(client).connection, Connection::Connected { server: true });
        assert_eq!(clients.session(client).state().stage().map(|record| record.round), stage);
    }
    assert_eq!(clients.snapshot(host).host, clients.snapshot(guest).host);
}

/// A newcomer has taken the place of a member that was away.
#[test]
fn everybody_sees_the_round_when_a_member_comes_back_to_a_full_game() {
    let mut clients = full_game();
    clients.lose_network(1);
    clients.pass(10 * SECOND);
    clients.join(config(200, Opening::Join), Duration::ZERO);
    clients.restore_network(1);
    clients.pass(10 * SECOND);
    assert_eq!(clients.snapshot(0).players.len(), PLAYERS + 1);

    clients.control(0, Control::Start);
    clients.pass(SECOND);

    for client in 0..clients.count() {
        let snapshot = clients.snapshot(client);
        assert!(matches!(snapshot.phase, Phase::Countdown { .. }), "client {client}");
        assert!(matches!(snapshot.connection, Connection::Connected { .. }), "client {client}");
    }
}

#[test]
fn a_newcomer_that_is_not_in_the_game_yet_saves_nothing() {
    let mut clients = Clients::connected(1);
    clients.cut_path(0, 1);
    let newcomer = clients.open(config(1, Opening::Join), Duration::ZERO);
    clients.input(newcomer, Input::Unloading);
    assert_eq!(clients.saved(newcomer), None);
}

/// A game in which as many players are connected as can be.
fn full_game() -> Clients {
    let mut clients = Clients::connected(1);
    for index in 1..PLAYERS {
        clients.join(config(index, Opening::Join), Duration::ZERO);
    }
    clients
}

#[test]
fn a_newcomer_to_a_full_game_is_told_that_it_is_full() {
    let mut clients = full_game();
    let newcomer = clients.join(config(200, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(newcomer).connection, Connection::Ended(Ending::Full));
}

//! The membership by itself.

use seesaw_protocol::limits::PLAYERS;

use super::*;
use crate::testing::{MICRO, Owners, hello, player, removal, replica, term};
use crate::{Event, Output, RefusalReason, limits};

#[test]
fn a_newcomer_needs_the_invite_code_and_an_open_room_and_a_member_neither() {
    let mut owners = Owners::new(0, 3);
    owners.state.merge(&removal(2));
    let links = [(1, false), (2, true), (3, false), (4, true)]
        .map(|(it, is_invited)| owners.connect(it, &hello(it, None), is_invited));
    let (membership, context) = owners.membership();
    let seats = |is_closed| {
        let context =
            Context { conditions: &Conditions { is_closed, ..Conditions::default() }, ..context };
        links.map(|link| {
            let entry = membership.enrol(context.peers.get(link).unwrap(), &context);
            entry.map(|entry| entry.map(|delta| delta.members[0].seat))
        })
    };

    assert_eq!(
        seats(false),
        [Ok(None), Err(RefusalReason::Removed), Err(RefusalReason::Uninvited), Ok(Some(3))]
    );
    let [member, _, _, invited_newcomer] = seats(true);
    assert_eq!(member, Ok(None));
    assert_eq!(invited_newcomer, Err(RefusalReason::Closed));
}

#[test]
fn a_departure_is_announced_only_if_the_player_is_not_back_soon() {
    for comes_back in [false, true] {
        let mut owners = Owners::new(0, 2);
        let mut out = Outbox::default();

        owners.peers.remove(owners.link(1));
        let (membership, context) = owners.membership();
        assert!(membership.refresh_presence(&context, &mut out).is_some());
        assert!(membership.refresh_presence(&context, &mut out).is_none());

        if comes_back {
            owners.connect(1, &hello(1, None), true);
        }
        let (membership, context) = owners.membership();
        assert_eq!(membership.refresh_presence(&context, &mut out).is_some(), comes_back);

        membership.advance(context.now + limits::RELOAD_TIME - MICRO, context.state, &mut out);
        assert_eq!(out.take_all(), []);

        membership.advance(context.now + limits::RELOAD_TIME, context.state, &mut out);
        assert_eq!(matches!(out.take_all()[..], [Output::Event(Event::Left { .. })]), !comes_back);
    }
}

#[test]
fn a_removal_is_written_once_it_is_signed_and_only_by_a_host() {
    let signed = removal(1);
    let statement =
        seesaw_protocol::membership::Removal::statement(player(1), signed.removals[0].term);

    for role in [Role::Host, Role::Neither] {
        let mut owners = Owners { role, ..Owners::new(0, 2) };
        let (membership, context) = owners.membership();
        assert_eq!(
            membership.apply_signature(statement, signed.removals[0].signed_by, &context),
            None
        );

        membership.order_removal(player(1), &context, &mut Outbox::default());
        let written = membership.apply_signature(statement, signed.removals[0].signed_by, &context);
        assert_eq!(written.as_ref(), role.is_host().then_some(&signed));
    }
}

#[test]
fn a_host_waits_for_each_lost_player_once_and_for_no_more_than_a_room_has() {
    let now = Instant::default();
    let mut awaited = Awaited::default();

    for index in 0..400 {
        awaited.record_loss(player(index / 2));
    }
    awaited.wait_for_lost(now);

    let (players, until) = awaited.awaited(now).unwrap();
    assert!(players.iter().copied().eq((0..).map(player).take(PLAYERS)));
    assert_eq!(until, now + limits::NEW_HOST_TIMEOUT);
    assert_eq!(awaited.awaited(until), None);
}

#[test]
fn every_goodbye_is_remembered() {
    let mut owners = Owners::new(0, 3);
    let (membership, context) = owners.membership();

    for index in [1, 2] {
        membership.record_goodbye(player(index), context.state);
    }

    assert!(membership.presence.has_left(player(1)));
    assert!(membership.presence.has_left(player(2)));
}

#[test]
fn a_host_waits_for_the_guests_that_it_lost_without_a_goodbye() {
    let Owners { mut membership, now, .. } = Owners::new(0, 3);
    for (index, said_goodbye) in [(1, false), (2, true)] {
        let peer = LostPeer { replica: replica(index), said_goodbye };
        membership.record_lost_link(Some(peer), Role::Host);
    }
    membership.awaited.wait_for_lost(now);
    assert_eq!(membership.awaited(now).unwrap().0, [player(1)]);
}

#[test]
fn a_player_without_a_host_shows_no_round_trips() {
    let mut owners = Owners::new(0, 2);
    let link = owners.link(1);
    owners.peers.receive_ping(owners.now, link, Some(40), Role::Host);
    for role in [Role::Host, Role::Neither] {
        let (membership, context) = owners.membership();
        let round_trip = membership.round_trip(player(1), role, context.peers);
        assert_eq!(round_trip.is_some(), role.is_host());
    }
}

#[test]
fn a_new_host_is_recorded_however_many_forgotten_hosts_came_before() {
    let mut owners = Owners::new(1, 3);
    let (membership, context) = owners.membership();

    for host in [0].into_iter().chain(10..10 + 2 * limits::MEMBERS as u64).chain([2]) {
        membership.record_host(player(host), context.state);
    }

    assert!(membership.has_followed(player(0)));
    assert!(membership.has_followed(player(2)));
    assert!(membership.followed().len() <= limits::MEMBERS);
}

#[test]
fn an_order_to_remove_a_player_ends_with_its_signature_or_its_term() {
    let signed_by = removal(1).removals[0].signed_by;
    let statement = seesaw_protocol::membership::Removal::statement(player(1), term(1, 0));
    let mut owners = Owners::new(0, 2);
    let (membership, context) = owners.membership();

    membership.order_removal(player(1), &context, &mut Outbox::default());
    assert_eq!(membership.apply_signature(statement, signed_by, &context), Some(removal(1)));
    assert_eq!(membership.apply_signature(statement, signed_by, &context), None);

    membership.order_removal(player(1), &context, &mut Outbox::default());
    membership.begin_hosting(term(3, 0), &context);
    assert_eq!(membership.apply_signature(statement, signed_by, &context), None);
}

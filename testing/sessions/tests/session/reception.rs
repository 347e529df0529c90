//! The sides of the reception, on a server that is as strict as PeerJS's public one.

mod public_server;
mod server;

use game::Admission;
use game::reception::{
    Answer, Decider, Finder, Heard, Keeper, Knocker, Member, Remark, Side, Situation,
};
use seesaw_proof::key::Secret;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::{Invitation, InviteCode};
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_protocol::time::Instant;
use seesaw_room::Echoes;

use self::server::Server;

const START: Instant = Instant::from_micros(0);

fn link() -> Invitation {
    Invitation { room: RoomId::from_random(7), code: InviteCode::from_random(0x1234_5678_9abc) }
}

fn keeper() -> Keeper {
    Keeper::new(START, link(), None, Echoes::Unknown, Secret([1; 32]))
}

fn knocker(now: Instant, number: u8) -> Knocker {
    let name = Name::clean(&format!("Guest {number}")).expect("the name is visible");
    Knocker::new(now, JoinCode::of(link(), 0), name, None, Secret([number; 32]))
}

#[test]
fn only_whom_the_host_admits_gets_the_link_and_the_server_never_sees_it() {
    let mut server = Server::default();
    let mut host = keeper();
    let [mut friend, mut stranger] = [2, 3].map(|number| knocker(START, number));
    server.run(60, &mut [&mut host, &mut friend, &mut stranger]);
    assert_eq!([friend.answer(), stranger.answer()], [Answer::Heard; 2]);
    let waiting: Vec<_> = host.waiting().map(|(at, name)| (at, name.to_string())).collect();
    assert_eq!(waiting, [(1, "Guest 2".into()), (2, "Guest 3".into())]);

    host.decide(1, true);
    host.decide(2, false);
    server.run(1, &mut [&mut host, &mut friend, &mut stranger]);
    assert_eq!([friend.answer(), stranger.answer()], [Answer::Admitted(link()), Answer::Refused]);
    assert_eq!(server.ids.len(), 1, "both have closed their sockets");
    let secret = &link().to_string()[12..];
    let in_hex = seesaw_protocol::join_code::to_hex(secret.as_bytes());
    assert!(!server.seen.contains(secret));
    assert!(!server.seen.contains(&in_hex));
}

#[test]
fn a_friend_who_knocks_hears_of_a_round_only_while_one_runs() {
    let mut server = Server::default();
    let mut host = Member::new(link(), None);
    let mut friend = knocker(START, 2);
    for is_in_round in [false, true, true, false] {
        let situation =
            Situation { is_host: true, is_connected: true, is_in_round, ..Situation::default() };
        host.follow(server.now(), situation, || Secret([1; 32]));
        server.run(3, &mut [&mut host, &mut friend]);
        assert_eq!(friend.answer(), Answer::Heard);
        assert_eq!(friend.remark(), is_in_round.then_some(&Remark::InRound));
    }
}

#[test]
fn a_policy_decides_for_those_who_wait_and_those_who_come() {
    for (policy, expected) in
        [(Admission::Open, Answer::Admitted(link())), (Admission::Closed, Answer::Closed)]
    {
        let mut server = Server::default();
        let mut host = keeper();
        let mut early = knocker(START, 2);
        server.run(1, &mut [&mut host, &mut early]);
        host.set_admission(policy);
        let mut late = knocker(server.now(), 3);
        server.run(1, &mut [&mut host, &mut early, &mut late]);
        assert_eq!([early.answer(), late.answer()], [expected; 2]);
    }
}

#[test]
fn a_former_player_passes_a_closed_door_with_the_link_that_it_has() {
    let replaced = Invitation { code: InviteCode::from_random(1), ..link() };
    let of_another_game = Invitation { room: RoomId::from_random(8), ..link() };
    for (policy, former, expected) in [
        (Admission::Closed, link(), Answer::Admitted(link())),
        (Admission::Closed, replaced, Answer::Admitted(replaced)),
        (Admission::Closed, of_another_game, Answer::Closed),
        (Admission::Ask, link(), Answer::Admitted(link())),
        (Admission::Ask, replaced, Answer::Heard),
    ] {
        let mut server = Server::default();
        let mut host = keeper();
        host.set_admission(policy);
        let code = JoinCode::of(link(), 0);
        let name = Name::clean("Ben").unwrap();
        let mut player = Knocker::new(START, code, name, Some(former), Secret([2; 32]));
        server.run(1, &mut [&mut host, &mut player]);
        assert_eq!(player.answer(), expected, "{policy:?}");
        assert_eq!(host.waiting().count(), usize::from(expected == Answer::Heard));
    }
}

#[test]
fn a_friend_hears_at_once_that_nobody_answers_and_gets_in_when_the_host_is_back() {
    let mut server = Server::default();
    let mut friend = knocker(START, 2);
    server.run(1, &mut [&mut friend]);
    assert_eq!(friend.answer(), Answer::Unknown);
    friend.handle_input(server.now(), Heard::Closed);
    server.run(280, &mut [&mut friend]);

    let mut host = Keeper::new(server.now(), link(), None, Echoes::Unknown, Secret([1; 32]));
    server.run(60, &mut [&mut friend, &mut host]);
    assert_eq!(host.waiting().count(), 1);
    host.decide(1, true);
    server.run(1, &mut [&mut friend, &mut host]);

    assert_eq!(friend.answer(), Answer::Admitted(link()));
}

#[test]
fn a_friend_gives_up_after_five_minutes() {
    let mut server = Server::default();
    let mut friend = knocker(START, 2);

    server.run(301, &mut [&mut friend]);

    assert_eq!(friend.answer(), Answer::Unknown);
    assert_eq!(friend.next_wake(), None);
    assert!(server.ids.is_empty(), "the socket is closed");
}

#[test]
fn a_friend_who_returns_from_a_chat_knocks_again_without_seeing_a_failure() {
    for (absence_secs, loses_socket) in [(20, true), (20, false), (600, true)] {
        let case = format!("after {absence_secs} s, without the socket: {loses_socket}");
        let mut server = Server::default();
        let mut host = keeper();
        let mut friend = knocker(START, 2);
        server.run(3, &mut [&mut host, &mut friend]);
        server.run(absence_secs, &mut [&mut host]);
        assert_eq!(host.waiting().count(), 0, "{case}");

        if loses_socket {
            friend.handle_input(server.now(), Heard::Closed);
        }
        friend.handle_input(server.now(), Heard::Tick);
        assert_eq!(friend.answer(), Answer::Heard, "{case}");

        server.run(1, &mut [&mut host, &mut friend]);
        assert_eq!(host.waiting().count(), 1, "{case}");
    }
}

/// Closes each socket that `friend` opens, for some seconds.
fn stay_offline(server: &mut Server, friend: &mut Knocker, secs: u64) {
    for _ in 0..secs {
        friend.handle_input(server.now(), Heard::Tick);
        friend.handle_input(server.now(), Heard::Closed);
        while friend.poll_output().is_some() {}
        server.run(1, &mut []);
    }
}

#[test]
fn a_friend_knocks_again_when_the_network_is_back() {
    for (has_host, expected) in [(true, Answer::Heard), (false, Answer::Unknown)] {
        let mut server = Server::default();
        let mut friend = knocker(START, 2);
        stay_offline(&mut server, &mut friend, 60);
        assert_eq!(friend.answer(), Answer::Unreachable);

        if has_host {
            let mut host =
                Keeper::new(server.now(), link(), None, Echoes::Unknown, Secret([1; 32]));
            server.run(3, &mut [&mut host, &mut friend]);
        } else {
            server.run(3, &mut [&mut friend]);
        }

        assert_eq!(friend.answer(), expected);
    }
}

#[test]
fn a_friend_gives_up_after_five_minutes_without_the_server() {
    let mut friend = knocker(START, 2);

    stay_offline(&mut Server::default(), &mut friend, 302);

    assert_eq!(friend.answer(), Answer::Unreachable);
    assert_eq!(friend.next_wake(), None);
}

#[test]
fn a_host_who_wakes_up_is_asked_only_about_those_who_still_knock() {
    let mut server = Server::default();
    let mut host = keeper();
    server.run(1, &mut [&mut host]);
    let mut gone = knocker(server.now(), 2);
    let actions = std::iter::from_fn(|| gone.poll_output());
    let mut queued: Vec<_> = actions.flat_map(|action| server.carry_out(9, action)).collect();
    queued.retain(|&(side, _)| side == 0);
    assert_eq!(queued.len(), 1);
    server.run(20, &mut []);

    for (_, knock) in queued {
        host.handle_input(server.now(), knock);
    }
    let mut friend = knocker(server.now(), 3);
    server.run(4, &mut [&mut host, &mut friend]);

    let waiting: Vec<_> = host.waiting().map(|(_, name)| name.as_str()).collect();
    assert_eq!(waiting, ["Guest 3"]);
}

#[test]
fn a_game_whose_code_is_taken_has_the_next_one() {
    let mut server = Server::default();
    let mut host = keeper();
    server.ids.insert(JoinCode::of(link(), 0).to_peer_id(), ("of another game".into(), 9));
    server.run(10, &mut [&mut host]);
    assert_eq!(host.code(), Some(JoinCode::of(link(), 1)));
}

#[test]
fn a_guest_shows_the_reported_code_of_its_own_invitation_and_opens_no_socket() {
    let replaced = Invitation { code: InviteCode::from_random(1), ..link() };
    let [first, second] = [0, 1].map(|attempt| Some(JoinCode::of(link(), attempt)));
    let mut guest = Member::new(link(), None);

    for (reported_code, expected) in [
        (None, None),
        (Some(JoinCode::of(replaced, 0)), None),
        (second, second),
        (None, second),
        (first, first),
    ] {
        let situation = Situation { is_connected: true, reported_code, ..Situation::default() };
        guest.follow(START, situation, || Secret([2; 32]));

        assert_eq!(guest.code(), expected);
        assert_eq!(guest.poll_output(), None);
    }
}

#[test]
fn a_former_player_finds_only_the_host_of_its_own_game() {
    let other_game = Invitation { room: RoomId::from_random(8), ..link() };
    for (hosted, expected) in [(link(), true), (other_game, false)] {
        let code = Some(JoinCode::of(link(), 0));
        let mut host = Keeper::new(START, hosted, code, Echoes::Unknown, Secret([1; 32]));
        let mut visitor = Finder::new(START, link(), Secret([2; 32]));

        Server::default().run(1, &mut [&mut host, &mut visitor]);

        assert_eq!(visitor.has_found_host(), expected);
        assert_eq!(visitor.next_wake(), None);
    }
}

#[test]
fn a_code_that_is_held_but_never_answered_is_not_called_unknown() {
    let mut server = Server::default();
    let code = JoinCode::of(link(), 0).to_peer_id();
    server.ids.insert(code.clone(), ("of an outdated page".into(), 9));
    let mut friend = knocker(START, 2);

    server.run(16, &mut [&mut friend]);
    assert_eq!(friend.answer(), Answer::Unanswered);

    server.ids.remove(&code);
    server.run(3, &mut [&mut friend]);
    assert_eq!(friend.answer(), Answer::Unknown);

    let mut reloaded = Keeper::new(server.now(), link(), None, Echoes::Unknown, Secret([1; 32]));
    server.run(3, &mut [&mut friend, &mut reloaded]);
    assert_eq!(friend.answer(), Answer::Heard);
}

#[test]
fn a_friend_whose_host_has_left_is_told_that_no_game_has_the_code() {
    let mut server = Server::default();
    let mut friend = knocker(START, 2);
    server.run(3, &mut [&mut friend, &mut keeper()]);

    server.ids.remove(&JoinCode::of(link(), 0).to_peer_id());
    server.run(16, &mut [&mut friend]);

    assert_eq!(friend.answer(), Answer::Unknown);
}

#[test]
fn a_glance_at_a_game_that_has_ended_tries_one_code() {
    let mut server = Server::default();
    let mut visitor = Finder::new(START, link(), Secret([2; 32]));
    server.run(60, &mut [&mut visitor]);
    let tried =
        JoinCode::candidates(link()).filter(|code| server.seen.contains(&code.to_peer_id()));
    assert_eq!(tried.count(), 1);
    assert!(!visitor.has_found_host());
    assert_eq!(visitor.next_wake(), None);
}

#[test]
fn a_new_host_takes_over_the_code_and_those_who_wait() {
    let mut server = Server::default();
    let mut friend = knocker(START, 2);
    server.run(1, &mut [&mut keeper(), &mut friend]);
    let mut successor = Keeper::new(server.now(), link(), None, Echoes::Unknown, Secret([9; 32]));
    successor.set_admission(Admission::Open);
    server.run(5, &mut [&mut successor, &mut friend]);
    assert_eq!(friend.answer(), Answer::Admitted(link()));
}

#[test]
fn the_host_remembers_few_knocks_and_forgets_those_who_have_gone() {
    let mut server = Server::default();
    let mut host = keeper();
    let mut crowd: Vec<_> = (2..100).map(|number| knocker(START, number)).collect();
    let mut sides: Vec<&mut dyn Side> = vec![&mut host];
    sides.extend(crowd.iter_mut().map(|knocker| knocker as &mut dyn Side));
    server.run(6, &mut sides);
    assert_eq!(host.waiting().count(), 40);
    server.run(9, &mut [&mut host]);
    assert_eq!(host.waiting().count(), 0);
}

fn removed_knocker(now: Instant) -> Knocker {
    let name = Name::clean("Pest").expect("the name is visible");
    let removed = Name::clean("Old Pest").expect("the name is visible");
    Knocker::after_removal(now, link(), name, removed, Secret([7; 32]))
}

#[test]
fn a_knock_after_a_removal_is_never_admitted_automatically() {
    let ana = Name::clean("Ana").unwrap();
    for admission in [Admission::Open, Admission::Ask] {
        for decider in [Decider::Host, Decider::Awaited(ana.clone()), Decider::Nobody] {
            let mut server = Server::default();
            let mut host = keeper();
            let mut pest = removed_knocker(START);
            server.run(1, &mut [&mut host, &mut pest]);

            host.set_admission(admission);
            host.set_decider(decider.clone());
            let mut late_pest = Knocker::after_removal(
                server.now(),
                link(),
                ana.clone(),
                ana.clone(),
                Secret([8; 32]),
            );
            server.run(10, &mut [&mut host, &mut pest, &mut late_pest]);

            assert_eq!(
                [pest.answer(), late_pest.answer()],
                [Answer::Heard; 2],
                "{admission:?}, {decider:?}"
            );
            assert_eq!(host.removed_name(1).map(Name::as_str), Some("Old Pest"));
        }
    }
}

#[test]
fn a_newcomer_learns_whether_the_host_was_asked() {
    let mut server = Server::default();
    let mut host = keeper();
    host.set_admission(Admission::Open);
    let mut forgiven = removed_knocker(START);
    server.run(1, &mut [&mut host, &mut forgiven]);
    let mut friend = knocker(server.now(), 2);

    host.decide(1, true);
    server.run(1, &mut [&mut host, &mut forgiven, &mut friend]);

    assert_eq!([forgiven.answer(), friend.answer()], [Answer::Admitted(link()); 2]);
    assert_eq!(forgiven.remark(), Some(&Remark::ApprovedByHost));
    assert_eq!(friend.remark(), None);
}

#[test]
fn a_closed_game_refuses_a_knock_after_a_removal_unasked() {
    let mut host = keeper();
    host.set_admission(Admission::Closed);
    let mut pest = removed_knocker(START);

    Server::default().run(1, &mut [&mut host, &mut pest]);

    assert_eq!(pest.answer(), Answer::Closed);
}

#[test]
fn a_knock_after_a_removal_passes_another_game_that_has_the_first_code() {
    let other_game = Invitation { room: RoomId::from_random(8), ..link() };
    let mut other_host = Keeper::new(
        START,
        other_game,
        Some(JoinCode::of(link(), 0)),
        Echoes::Unknown,
        Secret([3; 32]),
    );
    let mut host =
        Keeper::new(START, link(), Some(JoinCode::of(link(), 1)), Echoes::Unknown, Secret([1; 32]));
    let mut pest = removed_knocker(START);

    Server::default().run(1, &mut [&mut other_host, &mut host, &mut pest]);

    assert_eq!(other_host.waiting().count(), 0);
    assert_eq!(host.waiting().count(), 1);
}

#[test]
fn a_display_lets_a_friend_in_only_when_no_player_is_left_to_ask() {
    let ana = Name::clean("Ana María").unwrap();
    let mut server = Server::default();
    let mut display = keeper();
    display.set_decider(Decider::Awaited(ana.clone()));
    let mut friend = knocker(START, 2);
    server.run(10, &mut [&mut display, &mut friend]);
    assert_eq!(friend.answer(), Answer::Heard);
    assert_eq!(friend.remark(), Some(&Remark::Awaiting(ana)));

    display.set_decider(Decider::Nobody);
    server.run(1, &mut [&mut display, &mut friend]);

    assert_eq!(friend.answer(), Answer::Admitted(link()));
    assert_eq!(friend.remark(), None, "nobody was asked");
}

#[test]
fn a_closed_game_stays_closed_when_all_players_have_left() {
    let mut display = keeper();
    display.set_admission(Admission::Closed);
    display.set_decider(Decider::Nobody);
    let mut friend = knocker(START, 2);

    Server::default().run(1, &mut [&mut display, &mut friend]);

    assert_eq!(friend.answer(), Answer::Closed);
}

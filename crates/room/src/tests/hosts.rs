//! Taking the host's place, keeping it, and giving it back.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::{Hello, Message, Refusal};
use seesaw_protocol::profile::{Participation, Profile};

use super::Script;
use crate::count;
use crate::election;
use crate::testing::{
    MICRO, SECOND, claim, config, hello, member, player, profile, removal, replica, stamped, term,
};
use crate::{Command, Config, Ending, Input, LeadershipRole, Opening, limits};

#[test]
fn a_new_host_takes_over_its_guests_and_closes_the_links_that_are_silent() {
    let mut script = Script::guest(1, 4);
    let links = [script.link(0), script.connect_guest(2), script.connect_guest(3)];
    let long_ago = script.now - limits::SILENCE_AT_CLAIM;
    for (link, at) in links.into_iter().zip([long_ago, long_ago, long_ago + MICRO]) {
        script.room_mut().peers.record_ping(link, at);
    }

    script.elect(election::Input::AskedToHost);
    assert_eq!(links.map(|link| script.is_open(link)), [true, false, true]);

    script.input(Input::Tick);
    assert!(script.sent(links[2]).contains(&Message::Claim(claim(term(2, 1)))));
    assert!(script.session.application().inherited.contains(&links[2]));
}

/// The others may have lost this player, and still have their host.
#[test]
fn a_successor_that_has_just_woken_up_takes_over_only_from_a_host_that_left_it_alone() {
    for (players, says_goodbye, hosts) in [(2, true, true), (2, false, false), (3, true, false)] {
        let mut script = Script::guest(1, players);
        script.input(Input::Resumed);
        if says_goodbye {
            script.receive(script.link(0), Message::Bye);
        } else {
            script.lose(0);
        }
        assert_eq!(script.is_host(), hosts, "{players} players, {says_goodbye}");
    }
}

#[test]
fn a_hidden_page_hosts_again_at_once_only_if_it_was_alone() {
    for players in [1, 2] {
        let mut script = Script::host(players);
        script.input(Input::Unloading);
        script.input(Input::Resumed);
        assert_eq!(script.is_host(), players == 1);
    }
}

#[test]
fn a_member_that_wakes_up_keeps_the_line_of_succession() {
    let mut script = Script::guest(2, 3);
    script.lose(0);
    script.input(Input::Resumed);
    let line = &[player(1), player(2)];
    assert_eq!(script.room().leadership().role, LeadershipRole::Discovering { line });
}

#[test]
fn a_lost_host_that_is_back_is_asked_once_a_second_unless_it_has_just_failed_before() {
    for (replaced_by, questions) in [(2, 3), (0, 0)] {
        let mut script = Script::guest(1, 3);
        let now = script.now;
        script.room_mut().election.set_replaced_by(replica(replaced_by), now);
        script.lose(0);
        let link = script.connect(Side::Answerer, &hello(0, Some(term(1, 0))));
        script.input(Input::Tick);
        script.pass(2 * limits::HAND_BACK_INTERVAL);
        assert_eq!(count!(script.sent(link), Message::HandOver), questions);
    }
}

#[test]
fn a_guest_takes_over_when_its_host_asks_it_to_or_denies_that_it_hosts() {
    for message in [Message::HandOver, Message::Refused(Refusal::NotHost)] {
        for sender in [0, 1] {
            let mut script = Script::guest(2, 3);
            script.connect_guest(1);
            script.receive(script.link(sender), message.clone());
            assert_eq!(script.is_host(), sender == 0, "{message:?} from {sender}");
        }
    }
}

#[test]
fn a_guest_whose_host_shows_it_its_removal_ends_without_a_refusal() {
    let mut script = Script::guest(2, 3);
    script.receive(script.link(0), Message::from(removal(2)));
    assert_eq!(script.ending(), Some(Ending::Removed));
}

#[test]
fn a_guest_leaves_a_host_that_was_removed() {
    let mut script = Script::guest(2, 3);
    script.merge(&removal(0));
    assert!(script.room().election.search().is_some());
}

#[test]
fn a_removed_player_that_hosts_is_shown_its_removal() {
    for (host, shown) in [(0, 0), (2, 1)] {
        let mut script = Script::host(2);
        script.merge(&removal(2));
        let link = script.connect(Side::Answerer, &hello(2, Some(term(2, host))));
        let sent = script.sent(link);
        let removals = sent.iter().filter(|&it| *it == Message::from(removal(2)));
        assert_eq!(removals.count(), shown, "it follows player {host}");
        assert_eq!(sent.last(), Some(&Message::Refused(Refusal::Removed)));
    }
}

/// Player 1 was the guest of player 0, who has signed the removal.
#[test]
fn only_a_host_believes_its_removal_from_a_third_player_and_only_as_the_first_message() {
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Case {
        Believed,
        AsGuest,
        AsSecondMessage,
        OfAnotherPlayer,
        SignerWasRemoved,
    }
    use Case::{AsGuest, AsSecondMessage, Believed, OfAnotherPlayer, SignerWasRemoved};

    for case in [Believed, AsGuest, AsSecondMessage, OfAnotherPlayer, SignerWasRemoved] {
        let mut script = Script::guest(1, 4);
        if case != AsGuest {
            script.receive(script.link(0), Message::HandOver);
        }
        if case == SignerWasRemoved {
            script.act(|plain, room| room.remove(plain, player(0)));
        }
        let link = script.connect(Side::Answerer, &hello(2, Some(term(1, 0))));
        if case == AsSecondMessage {
            script.receive(link, Message::Ping { nonce: 0, round_trip_ms: None });
        }

        let removed = if case == OfAnotherPlayer { 3 } else { 1 };
        script.receive(link, Message::from(removal(removed)));

        assert_eq!(script.ending(), (case == Believed).then_some(Ending::Removed), "{case:?}");
    }
}

/// The refusal counts only if it answers the hello.
#[test]
fn a_removal_that_is_not_believed_leaves_the_refusal_its_authority() {
    let mut script = Script::host(3);
    let link = script.connect(Side::Answerer, &hello(2, Some(term(0, 2))));
    script.receive(link, Message::from(removal(0)));
    assert_eq!(script.ending(), None);
    script.receive(link, Message::Refused(Refusal::Removed));
    assert_eq!(script.ending(), Some(Ending::Removed));
}

#[test]
fn a_host_removes_neither_itself_nor_a_stranger() {
    let mut script = Script::host(2);
    for index in [0, 9] {
        script.act(|plain, room| room.remove(plain, player(index)));
        assert!(!script.state().is_removed(player(index)));
    }
}

#[test]
fn a_display_is_the_last_in_the_line_of_succession() {
    let mut script = Script::host(1);
    let display = Profile { participation: Participation::Display, ..profile("Screen") };
    script.connect(Side::Answerer, &Hello { profile: stamped(1, 0, display), ..hello(1, None) });
    script.connect(Side::Answerer, &hello(2, None));
    assert_eq!(script.room().leadership().presence, [0, 2, 1].map(player));
}

/// The page of a player is loaded again, a minute after it has last saved.
fn reload(script: &Script, index: u64) -> Script {
    let saved = script.commands.iter().rev().find_map(|command| match command {
        Command::Save(bytes) => Some(bytes.clone()),
        _ => None,
    });
    assert!(saved.is_some());
    let config = config(index, Opening::Join);
    Script::new(Config { incarnation: 1, saved, saved_age: 60 * SECOND, ..config }, true)
}

#[test]
fn a_page_that_is_loaded_again_goes_on_with_the_clock_and_the_last_presence() {
    let mut script = Script::guest(1, 3);
    script.pass(SECOND);
    script.clear();
    script.report_presence(&[0, 1]);
    let saved_at = script.now + SECOND / 2;
    script.pass(SECOND / 2);

    let reloaded = reload(&script, 1);

    assert_eq!(reloaded.room().leadership().presence, [0, 1].map(player));
    assert_eq!(
        reloaded.room().view().clock.shared(reloaded.now),
        script.room().view().clock.shared(saved_at) + 60 * SECOND
    );
}

#[test]
fn a_page_that_was_loaded_again_before_it_knew_the_players_looks_for_the_host() {
    let mut script = Script::new(config(1, Opening::Join), true);
    let host = script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
    let members = [member(1)].into();
    script.receive(
        host,
        Message::from(seesaw_protocol::delta::RoomDelta { members, ..Default::default() }),
    );
    assert!(!reload(&script, 1).is_host());
}

#[test]
fn a_host_that_crashes_just_after_its_first_guest_came_does_not_host_at_once() {
    let mut script = Script::new(config(0, Opening::Create), true);
    assert!(reload(&script, 0).is_host());
    script.connect(Side::Answerer, &hello(1, None));
    assert!(!reload(&script, 0).is_host());
}

//! The network splits a match into two and four players, whose rounds drift apart. They meet around the last round.

use std::time::Duration;

use game::settings::Settings;
use game::twist::{Light, Signal};
use game::{Control, Direction, Phase};
use seesaw_protocol::profile::{Participation, Profile};
use seesaw_room::Opening;
use sessions::Clients;
use sessions::clients::{config, player};

use crate::SECOND;

/// Client 0 hosts before the split, and its group has the first host address.
const TWO_FIRST: [&[usize]; 2] = [&[0, 1], &[2, 3, 4, 5]];
const FOUR_FIRST: [&[usize]; 2] = [&[0, 1, 2, 3], &[4, 5]];

/// Everybody whose page shows the round presses once in each step.
const STEP: Duration = Duration::from_millis(250);
const WHOLE_ROUND: u64 = 60;

/// The step at which the network is whole again. The hosts meet at their next dial.
const HEALED: i32 = 100;

/// For how many steps a group has been in the round when the hosts meet. The countdown takes 13.6 steps.
const IN_PAUSE: i32 = -1;
const IN_COUNTDOWN: i32 = 2;
const ABOUT_TO_START: i32 = 12;
const BEGUN: i32 = 16;
const ABOUT_TO_END: i32 = 72;
const FINISHED: i32 = 78;

/// Two groups with a host each, at the result of the first of two rounds.
#[derive(Clone)]
struct Split {
    clients: Clients,
    groups: [&'static [usize]; 2],
    /// The step at which the hosts meet.
    meeting: i32,
}

impl Split {
    /// The first group changes its host `hand_overs` times, which raises its term and frees the first host address.
    fn new(groups: [&'static [usize]; 2], hand_overs: usize, settings: Settings) -> Self {
        let mut clients = Clients::connected(6);
        clients.control(0, Control::Settings(settings.with_rounds(2).with_pause_secs(None)));
        clients.control(0, Control::Start);
        clients.pass(20 * SECOND);
        clients.part(groups[1]);
        clients.pass(30 * SECOND);
        for turn in 0..hand_overs {
            clients.control(turn % 2, Control::HandOver(player(1 - turn % 2)));
            clients.pass(3 * SECOND);
        }
        clients.pass(30 * SECOND);
        let sizes = |clients: &Clients| groups.map(|group| connected(clients, group[0]));
        assert_eq!(sizes(&clients), groups.map(<[usize]>::len));
        let mut trial = clients.clone();
        trial.pass(STEP * HEALED.unsigned_abs());
        trial.part(&[]);
        let meeting = (HEALED..2 * HEALED).find(|_| {
            trial.pass(STEP);
            sizes(&trial) == [6, 6]
        });
        Self { clients, groups, meeting: meeting.expect("the groups meet") }
    }

    /// Plays the last round, in which each group has been for its `progress` when the hosts meet. `also` is called in
    /// each step, which is counted from the meeting. Returns each player's presses, which must all count on all pages.
    fn play(&self, progress: [i32; 2], also: impl Fn(&mut Clients, i32)) -> Vec<u64> {
        let mut clients = self.clients.clone();
        let mut played = vec![Played::default(); 7];

        for step in -self.meeting..110 {
            for (group, progress) in self.groups.into_iter().zip(progress) {
                for &client in group.iter().filter(|_| step == -progress) {
                    clients.control(client, Control::Next);
                }
            }
            if step == HEALED - self.meeting {
                clients.part(&[]);
            }
            also(&mut clients, step);
            clients.pass(STEP);
            for (client, played) in played[..clients.count()].iter_mut().enumerate() {
                played.step(&mut clients, client);
            }
        }

        let snapshot = clients.snapshot(0);
        assert!(matches!(snapshot.phase, Phase::Result { last: true, .. }), "{progress:?}");
        played.truncate(clients.count());
        for (client, &Played { steps, presses }) in played.iter().enumerate() {
            let what = format!("client {client} at {progress:?}");
            assert_eq!(clients.session(client).state(), clients.session(0).state(), "{what}");
            assert!(!clients.session(client).is_result_provisional(), "{what}");
            assert_eq!(clients.snapshot(client).late, 0, "{what}");
            assert!([0, WHOLE_ROUND].contains(&steps), "{steps} steps, {what}");
            let counted = snapshot.player(player(client)).map_or(0, |it| it.total_presses);
            assert_eq!(counted, presses, "{what}");
        }
        played.iter().map(|it| it.presses).collect()
    }
}

fn connected(clients: &Clients, client: usize) -> usize {
    clients.snapshot(client).players.iter().filter(|it| it.connected).count()
}

/// What a player has done in the round.
#[derive(Clone, Default)]
struct Played {
    steps: u64,
    presses: u64,
}

impl Played {
    /// Presses a key if the player's round runs, unless the light is red.
    fn step(&mut self, clients: &mut Clients, client: usize) {
        let session = clients.session(client);
        let now = session.room_time(clients.local(client));
        let Some(times) = session.playing_time().filter(|it| it.contains(&now)) else { return };
        self.steps += 1;
        let signal = session.rule().map(|rule| rule.signal(now.saturating_since(times.start)));
        if signal != Some(Signal::Light(Light::Red)) {
            let key =
                if self.presses.is_multiple_of(2) { Direction::Left } else { Direction::Right };
            clients.press(client, key, 1);
            self.presses += 1;
        }
    }
}

/// Both orders of the groups' progress, with either group's host staying, and with either group in the higher term.
fn assert_all_play_a_whole_round(progress: &[[i32; 2]]) {
    for (groups, hand_overs) in [(TWO_FIRST, 0), (FOUR_FIRST, 3)] {
        let split = Split::new(groups, hand_overs, Settings::default());
        for progress in progress.iter().flat_map(|&[one, other]| [[one, other], [other, one]]) {
            let presses = split.play(progress, |_, _| {});
            assert_eq!(presses, [WHOLE_ROUND; 6], "{groups:?} at {progress:?}");
        }
    }
}

#[test]
fn a_group_that_still_counts_down_its_pause_plays_the_round_that_the_other_has_begun() {
    assert_all_play_a_whole_round(&[ABOUT_TO_START, BEGUN, ABOUT_TO_END].map(|it| [it, IN_PAUSE]));
}

#[test]
fn a_group_in_its_countdown_plays_the_round_that_the_other_has_begun() {
    assert_all_play_a_whole_round(&[[BEGUN, IN_COUNTDOWN], [ABOUT_TO_START, IN_COUNTDOWN]]);
}

#[test]
fn a_group_plays_its_round_to_the_end_although_the_other_has_the_result() {
    assert_all_play_a_whole_round(&[IN_COUNTDOWN, ABOUT_TO_START, 40].map(|it| [FINISHED, it]));
}

#[test]
fn a_group_plays_the_last_round_to_the_end_although_the_other_is_on_the_podium() {
    let split = Split::new(FOUR_FIRST, 3, Settings::default());
    for (group, progress) in [(0, [FINISHED, BEGUN]), (1, [BEGUN, FINISHED])] {
        let to_podium = |clients: &mut Clients, step| {
            for &client in split.groups[group].iter().filter(|_| step == -1) {
                clients.control(client, Control::Next);
            }
        };
        assert_eq!(split.play(progress, to_podium), [WHOLE_ROUND; 6], "{progress:?}");
    }
}

#[test]
fn a_group_that_is_behind_keeps_its_teams() {
    let split = Split::new(TWO_FIRST, 0, Settings::default().with_teams(true));
    let teams = |clients: &Clients| {
        [0, 1, 2, 3, 4, 5].map(|it| clients.snapshot(0).player(player(it)).and_then(|it| it.team))
    };
    let mut whole = split.clients.clone();
    whole.part(&[]);
    whole.pass_until("the groups meet", 30 * SECOND, |it| connected(it, 0) == 6);

    for progress in [[BEGUN, IN_PAUSE], [IN_PAUSE, BEGUN]] {
        let presses = split.play(progress, |clients, step| {
            assert!(step != 100 || teams(clients) == teams(&whole), "{progress:?}");
        });
        assert_eq!(presses, [WHOLE_ROUND; 6], "{progress:?}");
    }
}

#[test]
fn a_group_that_is_behind_plays_the_final_of_a_party_by_its_own_lights() {
    let split = Split::new(TWO_FIRST, 0, Settings::default().with_party(true));
    for progress in [[BEGUN, IN_PAUSE], [IN_PAUSE, BEGUN]] {
        let presses = split.play(progress, |_, _| {});
        assert!(
            presses.iter().all(|it| (1..WHOLE_ROUND).contains(it)),
            "{presses:?}, {progress:?}"
        );
    }
}

#[test]
fn a_player_who_follows_its_group_after_the_countdown_gets_a_whole_round_too() {
    let dozes = |clients: &mut Clients, step| match step {
        -1 => clients.fall_asleep(5),
        20 => clients.wake_up(5),
        _ => {}
    };
    let split = Split::new(TWO_FIRST, 0, Settings::default());
    assert_eq!(split.play([BEGUN, IN_PAUSE], dozes), [WHOLE_ROUND; 6]);
}

#[test]
fn a_spectator_of_the_group_that_is_behind_still_watches() {
    let mut split = Split::new(TWO_FIRST, 0, Settings::default());
    let profile = config(5, Opening::Join).profile;
    let watching = Profile { participation: Participation::Spectator, ..profile };
    split.clients.control(5, Control::Profile(watching));
    let presses = split.play([BEGUN, IN_PAUSE], |_, _| {});
    assert_eq!(presses, [[WHOLE_ROUND; 5].as_slice(), &[0]].concat());
}

#[test]
fn a_newcomer_who_comes_after_the_countdowns_waits_although_two_groups_meet() {
    let split = Split::new(TWO_FIRST, 0, Settings::default());
    for (progress, arrival) in [([40, 30], -8), ([40, 30], 4), ([BEGUN, IN_PAUSE], 20)] {
        let presses = split.play(progress, |clients, step| {
            if step == arrival {
                clients.join(config(6, Opening::Join), Duration::ZERO);
            }
        });
        assert_eq!(presses, [[WHOLE_ROUND; 6].as_slice(), &[0]].concat(), "at step {arrival}");
    }
}

#[test]
fn a_player_who_was_cut_off_alone_waits_for_the_next_round() {
    let mut clients = Clients::connected(3);
    clients.lose_network(2);
    clients.pass(20 * SECOND);
    assert!(clients.snapshot(2).is_host());
    clients.control(0, Control::Start);
    clients.pass(4 * SECOND);
    let times = clients.session(0).state().stage().map(|it| it.stage.clone());

    clients.restore_network(2);
    clients.pass_until("it returns", 12 * SECOND, |it| connected(it, 0) == 3);
    clients.pass(SECOND);

    assert_eq!(clients.session(2).state().stage().map(|it| it.stage.clone()), times);
    assert_eq!(clients.session(2).playing_time(), None);
}

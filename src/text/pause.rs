//! Strings of the lobby and of the other pauses: what a pause waits for, and the rules of the next match.

use core::time::Duration;

use game::settings::Settings;
use game::{Phase, Snapshot};

use super::{Words, fill, fill_in, listing};
use crate::view_model::{self, Lack};

/// The maximum number of players that a pause lists by name.
pub(super) const FEW: usize = 2;

/// Says how long a pause lasts, for which players it waits, or both.
#[must_use]
pub(super) fn waiting_in_pause(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if view_model::is_reconnecting_on_podium(snapshot) {
        return None;
    }
    // A lobby or a podium has a countdown only if a bot hosts it.
    if view_model::is_between_matches(snapshot) && snapshot.next_in.is_none() {
        return Some(status_before_match(words, snapshot));
    }
    let status = status_of_pause(words, snapshot)?;
    let other_host = snapshot.players.iter().find(|player| player.host && player.id != snapshot.me);
    match (other_host, snapshot.next_in) {
        (Some(host), Some(left)) if snapshot.awaits_host => {
            let reason = fill(words.waiting_for_decision(), &[&super::name(words, snapshot, host)]);
            Some(format!("{reason}. {}", next_in(words, left, &snapshot.phase)))
        }
        _ => Some(status),
    }
}

/// Tells the guests who starts the match, and the host who is ready.
fn status_before_match(words: &Words, snapshot: &Snapshot) -> String {
    let other_host = snapshot.players.iter().find(|player| player.host && player.id != snapshot.me);
    if view_model::lacks_opponent(snapshot) {
        words.waiting_for_player().into()
    } else if let Some(host) = other_host {
        fill(words.waiting_for_start(), &[&super::name(words, snapshot, host)])
    } else if view_model::guests(snapshot).all(|guest| guest.ready) {
        words.all_are_ready().into()
    } else {
        ready_guests(words, snapshot)
    }
}

/// Says how many of the guests are ready.
pub(super) fn ready_guests(words: &Words, snapshot: &Snapshot) -> String {
    let all = view_model::guests(snapshot).count() as u64;
    let ready = view_model::guests(snapshot).filter(|guest| guest.ready).count() as u64;
    fill_in(words.how_many_ready(), &[], &[ready, all])
}

fn status_of_pause(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let all = view_model::waited_for(snapshot).count();
    let missing: Vec<_> = view_model::waited_for(snapshot).filter(|player| !player.ready).collect();
    let is_missing = |id| missing.iter().any(|player| player.id == id);
    let ready = all - missing.len();
    let how_many = || fill_in(words.how_many_ready(), &[], &[ready as u64, all as u64]);
    Some(match snapshot.next_in {
        Some(left) if ready == 0 => next_in(words, left, &snapshot.phase),
        Some(left) => format!("{} ({})", next_in(words, left, &snapshot.phase), how_many()),
        // The podium needs no second player.
        None if all < 2 && matches!(snapshot.phase, Phase::Result { last: true, .. }) => {
            return None;
        }
        None if view_model::lacks_opponent(snapshot) => words.waiting_for_player().into(),
        None if ready > 0 && missing.len() == 1 && is_missing(snapshot.me) => {
            words.waiting_for_you().into()
        }
        None if ready > 0 && (1..=FEW).contains(&missing.len()) => {
            let names: Vec<_> =
                missing.iter().map(|player| super::name(words, snapshot, player)).collect();
            fill(words.waiting_for(), &[&listing(words, &names)])
        }
        None => how_many(),
    })
}

/// Says that the match waits, and who has left.
#[must_use]
pub(crate) fn lack(words: &Words, lack: Lack) -> String {
    match lack {
        Lack::Others => words.all_left().into(),
        Lack::Team(team) => fill(words.team_left(), &[words.team_name(team)]),
    }
}

/// The seconds until a pause in this phase ends by itself, as a sentence.
fn next_in(words: &Words, left: Duration, phase: &Phase) -> String {
    let template = match phase {
        Phase::Result { last: true, .. } => words.podium_in(),
        Phase::Result { .. } => words.next_round_in(),
        _ => words.match_starts_in(),
    };
    fill_in(template, &[], &[view_model::seconds(left)])
}

/// The settings of a match as sentences: rounds, teams and twist.
#[must_use]
pub(crate) fn settings(words: &Words, settings: Settings) -> String {
    let rounds = if settings.rounds() == 1 { words.one_round() } else { words.several_rounds() };
    let numbers = [settings.rounds(), settings.round_secs()].map(u64::from);
    let mut text = fill_in(rounds, &[], &numbers) + ".";
    if settings.party() {
        text = format!("{}: {text}", words.party());
    }
    if settings.teams() {
        text = text + " " + words.two_teams() + ".";
    }
    if let Some(twist) = settings.twist() {
        text = text + " " + words.twist_rule(twist);
    }
    text
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;
    use seesaw_protocol::id::PlayerId;

    use super::*;
    use crate::view_model::tests::snapshot;

    #[test]
    fn a_pause_says_what_it_waits_for() {
        let words = &Words::english();
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0), ("Dan", 0)]);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        assert_eq!(waiting_in_pause(words, &snapshot).unwrap(), "0 of 4 ready");
        snapshot.players[1].ready = true;
        assert_eq!(waiting_in_pause(words, &snapshot).unwrap(), "1 of 4 ready");
        snapshot.players[2].connected = false;
        assert_eq!(
            waiting_in_pause(words, &snapshot).unwrap(),
            "Waiting for Ana and Dan",
            "nobody waits for Cid"
        );
        for player in &mut snapshot.players {
            player.ready = true;
        }
        assert_eq!(
            waiting_in_pause(words, &snapshot).unwrap(),
            "3 of 3 ready",
            "it ends in a moment"
        );
        snapshot.players[0].ready = false;
        snapshot.players[3].ready = false;
        snapshot.phase = Phase::Lobby;
        snapshot.next_in = Some(Duration::from_millis(7_100));
        assert_eq!(
            waiting_in_pause(words, &snapshot).unwrap(),
            "The match starts in 8 s (1 of 3 ready)"
        );
        snapshot.phase = Phase::Result { winners: Vec::new(), last: true };
        snapshot.players[1].ready = false;
        assert_eq!(waiting_in_pause(words, &snapshot).unwrap(), "Podium in 8 s");
        snapshot.next_in = None;
        snapshot.players.truncate(1);
        assert_eq!(waiting_in_pause(words, &snapshot), None, "the podium needs no second player");
    }

    #[test]
    fn a_lobby_and_a_podium_tell_the_guests_who_starts_and_the_host_who_is_ready() {
        let status = |game: &Snapshot, me| {
            let game = Snapshot { me: PlayerId::from_random(me), ..game.clone() };
            waiting_in_pause(&Words::english(), &game).unwrap()
        };
        for phase in [Phase::Lobby, Phase::Podium { winners: Vec::new() }] {
            let mut game = Snapshot { phase, ..snapshot(&[("Ana", 0), ("Ben", 0), ("Cy", 0)]) };
            game.players[1].ready = true;
            assert_eq!(status(&game, 0), "1 of 2 ready");
            assert_eq!(status(&game, 1), "Waiting for Ana to start");
            assert_eq!(status(&game, 2), "Waiting for Ana to start");
            game.players[2].ready = true;
            assert_eq!(status(&game, 0), "Everybody here is ready");
            game.next_in = Some(Duration::from_secs(8));
            assert_eq!(status(&game, 1), "The match starts in 8 s (2 of 3 ready)");
        }
    }

    #[test]
    fn a_result_that_waits_for_the_host_tells_the_guests_why() {
        let mut game = snapshot(&[("Ana", 0), ("Ben", 0)]);
        game.phase = Phase::Result { winners: Vec::new(), last: true };
        game.next_in = Some(Duration::from_secs(35));
        game.awaits_host = true;
        let status = |me| {
            let game = Snapshot { me: PlayerId::from_random(me), ..game.clone() };
            waiting_in_pause(&Words::english(), &game).unwrap()
        };

        assert_eq!(status(0), "Podium in 35 s");
        assert_eq!(status(1), "Ana is deciding something. Podium in 35 s");
    }

    #[test]
    fn a_duel_with_an_open_menu_blames_neither_player() {
        let mut duel = snapshot(&[("Star", 0), ("Heart", 0)]);
        duel.phase = Phase::Result { winners: Vec::new(), last: true };
        duel.next_in = Some(Duration::from_secs(35));
        duel.awaits_host = true;

        view_model::adapt_for_shared_screen(&mut duel);

        assert_eq!(waiting_in_pause(&Words::english(), &duel).unwrap(), "Podium in 35 s");
    }

    #[test]
    fn the_settings_name_what_is_not_as_usual() {
        let words = &Words::english();
        let usual = Settings::default();
        assert_eq!(settings(words, usual), "3 rounds of 15 seconds.");
        assert_eq!(settings(words, usual.with_rounds(1)), "1 round of 15 seconds.");
        let other = usual.with_teams(true).with_twist(Some(Twist::Blind));
        assert!(
            settings(words, other).contains("seconds. Two teams. In the last"),
            "{}",
            settings(words, other)
        );
    }
}

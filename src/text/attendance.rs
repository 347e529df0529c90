//! Strings about a group that waits for a match: who has joined, who is away, and who waits for the host.

use game::{PlayerSnapshot, Snapshot};

use super::pause::{FEW, ready_guests, waiting_in_pause};
use super::{Words, fill, fill_in, joined, listing, name};
use crate::view_model;

/// The status line of a pause: who is away, and what the pause waits for.
#[must_use]
pub(crate) fn status(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let usual = waiting_in_pause(words, snapshot)?;
    let templates = [words.one_is_away(), words.several_are_away()];
    let Some(who_is_away) = about(words, snapshot, &snapshot.away_players(), templates) else {
        return Some(usual);
    };
    if view_model::lacks_opponent(snapshot) {
        return Some(who_is_away);
    }

    let next = match snapshot.players.iter().find(|player| player.host) {
        _ if snapshot.next_in.is_some() => usual,
        // "Everybody here is ready" would invite the host to start without reading on.
        Some(host) if host.id == snapshot.me => ready_guests(words, snapshot),
        Some(host) if snapshot.away.host.is_some() => {
            fill(words.can_start(), &[&name(words, snapshot, host)])
        }
        _ => usual,
    };
    Some(format!("{who_is_away}. {next}."))
}

/// Fills `template` with the name of the away host, to warn a stand-in that the host would miss the first round.
/// `None` unless the host is away, and the match could start.
#[must_use]
pub(crate) fn without_host(words: &Words, template: &str, snapshot: &Snapshot) -> Option<String> {
    if view_model::lacks_opponent(snapshot) {
        return None;
    }
    let host = snapshot.player(snapshot.away.host?)?;
    Some(fill(template, &[&name(words, snapshot, host)]))
}

/// The other players of a lobby and their number. The latest comes first, because a long line is cut off.
#[must_use]
pub(crate) fn who_has_joined(words: &Words, snapshot: &Snapshot) -> String {
    let label = |player: &PlayerSnapshot| {
        let name = name(words, snapshot, player);
        if player.connected { name } else { format!("{name} ({})", words.away()) }
    };
    let others = snapshot.players.iter().rev().filter(|player| player.id != snapshot.me);
    let names: Vec<_> = others.map(label).collect();
    if names.is_empty() {
        return words.nobody_has_joined().into();
    }
    fill_in(words.who_has_joined(), &[&joined(&names, ", ")], &[names.len() as u64])
}

/// The podium's line about the guests: who is ready, or who is not if those are fewer. `None` until a guest is ready,
/// and if the [`status`] already says that all are.
#[must_use]
pub(crate) fn who_is_ready(words: &Words, snapshot: &Snapshot) -> Option<String> {
    if view_model::is_reconnecting_on_podium(snapshot) {
        return None;
    }
    let (ready, missing): (Vec<_>, Vec<_>) =
        view_model::guests(snapshot).partition(|guest| guest.ready);
    if ready.is_empty() {
        return None;
    }
    if missing.is_empty() {
        let is_host = snapshot.player(snapshot.me).is_some_and(|me| me.host);
        return (!is_host).then(|| words.all_are_ready().into());
    }

    let (template, named) = if missing.len() < ready.len() {
        (words.these_are_not_ready(), missing)
    } else {
        (words.these_are_ready(), ready)
    };
    let names: Vec<_> = named.iter().map(|guest| name(words, snapshot, guest)).collect();
    Some(fill(template, &[&listing(words, &names)]))
}

/// Tells the host who waits for the start, if anybody does.
pub(super) fn who_waits(words: &Words, snapshot: &Snapshot) -> Option<String> {
    let templates = [words.one_is_waiting(), words.several_are_waiting()];
    about(words, snapshot, &view_model::waiting_guests(snapshot)?, templates)
}

/// A sentence that names a few players, or counts many. `None` without players.
fn about(
    words: &Words,
    snapshot: &Snapshot,
    players: &[&PlayerSnapshot],
    [singular, plural]: [&str; 2],
) -> Option<String> {
    let subject = match players.len() {
        0 => return None,
        1..=FEW => {
            let names: Vec<_> = players.iter().map(|it| name(words, snapshot, it)).collect();
            listing(words, &names)
        }
        count => fill_in(words.many_people(), &[], &[count as u64]),
    };
    let template = if players.len() == 1 { singular } else { plural };
    Some(fill(template, &[&subject]))
}

#[cfg(test)]
mod tests {
    use game::{Away, Phase};
    use seesaw_protocol::id::PlayerId;

    use super::*;
    use crate::view_model::tests::snapshot;

    const PODIUM: Phase = Phase::Podium { winners: Vec::new() };

    /// Ana's game of five, in which Ben is ready and the `away_ids` players are away. Ben stands in for Ana.
    fn group(phase: Phase, away_ids: &[u64]) -> Snapshot {
        let mut snapshot = snapshot(&["Ana", "Ben", "Cy", "Dan", "Eva"].map(|name| (name, 0)));
        let players: Vec<_> = away_ids.iter().copied().map(PlayerId::from_random).collect();
        let host = away_ids.contains(&0).then_some(snapshot.me);
        for player in &mut snapshot.players {
            player.connected = !players.contains(&player.id);
        }
        snapshot.players[0].host = host.is_none();
        snapshot.players[1].host = host.is_some();
        snapshot.players[1].ready = true;
        Snapshot { phase, away: Away { players, host }, ..snapshot }
    }

    #[test]
    fn every_reader_is_told_who_is_away() {
        const TV: u64 = 99;
        for (phase, away_ids, reader, expected) in [
            (Phase::Lobby, &[][..], 0, "1 of 4 ready"),
            (Phase::Lobby, &[2], 0, "Cy is away. 1 of 3 ready."),
            (Phase::Lobby, &[2, 3], 1, "Cy and Dan are away. Waiting for Ana to start."),
            (Phase::Lobby, &[2, 3, 4], 0, "3 people are away. 1 of 1 ready."),
            (Phase::Lobby, &[0], 1, "Ana is away. 0 of 3 ready."),
            (Phase::Lobby, &[0], 2, "Ana is away. Ben can start."),
            (Phase::Lobby, &[0, 2, 3, 4], TV, "4 people are away"),
            (PODIUM, &[2], 0, "Cy is away. 1 of 3 ready."),
            (PODIUM, &[2], 1, "Cy is away. Waiting for Ana to start."),
            (PODIUM, &[2], TV, "Cy is away. Waiting for Ana to start."),
            (PODIUM, &[0], 1, "Ana is away. 0 of 3 ready."),
            (PODIUM, &[0], TV, "Ana is away. Ben can start."),
        ] {
            let mut snapshot = group(phase, away_ids);
            snapshot.me = PlayerId::from_random(reader);
            assert_eq!(status(&Words::english(), &snapshot).unwrap(), expected);
        }
    }

    #[test]
    fn the_podium_names_the_smaller_group_to_every_reader() {
        const TV: u64 = 99;
        let line = |ready_count, away_ids: &[u64], reader| {
            let mut snapshot = group(PODIUM, away_ids);
            snapshot.me = PlayerId::from_random(reader);
            for (index, player) in snapshot.players.iter_mut().enumerate() {
                player.ready = (1..=ready_count).contains(&index);
            }
            who_is_ready(&Words::english(), &snapshot)
        };
        for reader in [0, 1, 4, TV] {
            assert_eq!(line(0, &[], reader), None);
            assert_eq!(line(1, &[], reader).unwrap(), "Ready: Ben");
            assert_eq!(line(2, &[], reader).unwrap(), "Ready: Ben and Cy");
            assert_eq!(line(3, &[], reader).unwrap(), "Not ready yet: Eva");
            assert_eq!(line(2, &[1], reader).unwrap(), "Ready: Cy", "Ben is away");
        }
        assert_eq!(line(4, &[], TV).unwrap(), "Everybody here is ready");
        assert_eq!(line(4, &[], 0), None, "the host's status says so");
    }

    #[test]
    fn only_an_away_host_changes_the_start_button() {
        let label = |away_ids: &[u64]| {
            let snapshot = group(PODIUM, away_ids);
            let words = &Words::english();
            without_host(words, words.start_without(), &snapshot)
        };
        assert_eq!(label(&[0, 2]).unwrap(), "Start without Ana");
        assert_eq!(label(&[2]), None);
        assert_eq!(label(&[0, 2, 3, 4]), None, "Ben can't start alone");
    }

    #[test]
    fn the_host_reads_who_has_joined_and_who_waits() {
        let words = &Words::english();
        let lobby = group(Phase::Lobby, &[3]);
        let podium = group(PODIUM, &[]);
        assert_eq!(who_has_joined(words, &lobby), "Joined (4): Eva, Dan (away), Cy, Ben");
        assert_eq!(who_has_joined(words, &snapshot(&[("Ana", 0)])), "Nobody has joined yet");
        assert_eq!(who_waits(words, &lobby).unwrap(), "3 people are waiting");
        assert_eq!(who_waits(words, &podium).unwrap(), "Ben is waiting");
    }
}

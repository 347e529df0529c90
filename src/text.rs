//! Every string that a player reads, except those that `index.html` shows before the app is loaded.
//!
//! `words` declares the English strings with the crate [`seesaw_catalogue`], and each other language is a file in
//! `static/`. The functions here choose the string for a situation and fill values into it, as in "Ana wins round 2".

// To add a string:
//
// 1. Add `name: "English string",` to `text/words.rs`. In the string, `{0}` and `{1}` are placeholders for values.
// 2. Add `name=translation` at the same position in each language's file, such as `static/es.txt`.
// 3. Get the string with `words.name()`, and fill its placeholders with `text::fill`.
// 4. `words.rs` has two sections, `before_a_game` and `in_a_game`. If your string is shown before a game starts, put it
//    in `before_a_game`. Otherwise all of `in_a_game` would become part of the first download.
// 5. Run `cargo test --package seesaw text`.
//
// To add a language:
//
// 1. Copy `static/es.txt` to `static/<code>.txt`, where `<code>` is the language's BCP 47 tag, and translate the copy.
// 2. In `index.html`, copy another language's `<script type="text/plain">`, and change its `lang`, `title` and `src`.
// 3. Add translations of the three strings in `static/404.html`.
// 4. The page "How it works" has its own strings. Translate a copy of `crates/lab/src/text/es.txt`, and add the copy to
//    `TRANSLATIONS` in `crates/lab/src/text.rs`.
// 5. Run `cargo test --package seesaw text`, and check with `cargo xtask screenshots` that the words fit on a phone.

mod attendance;
mod failure;
mod keys;
mod labels;
mod language;
mod name;
mod number;
mod pause;
mod place;
mod result;
mod rules;
mod scorecard;
mod shares;
mod show;
mod standing;
mod statistics;
mod words;

use game::settings::Twist;
use game::twist::Light;
use game::{Direction, GameEvent, Phase, PlayerSnapshot, Snapshot};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::DecodeError;
use seesaw_room::{Connection, Event, RefusalReason};

use self::pause::waiting_in_pause;
use crate::view_model::{self, GameMode, News};

pub(crate) use attendance::{status, who_has_joined, who_is_ready, without_host};
pub(crate) use failure::{
    Failure, Remedy, failure, failure_of, failure_of_knock, failure_of_knock_after_removal,
    lab_not_loaded, no_server, no_web_rtc, not_loaded, unanswered_code, unreadable_challenge,
    wrong_link,
};
pub(crate) use keys::Keys;
pub(crate) use language::{
    Language, current_language, language_of_tag, languages, offer, set_language,
};
pub(crate) use name::{isolated, name};
pub(crate) use number::{counts, decimal, more_players, or_dash, team_numbers};
pub(crate) use pause::{lack, settings};
pub(crate) use place::{
    Step, came_close, caption, matches_won, ordinal, own_place, place_in_a_line, steps, team,
};
pub(crate) use result::{
    against_best, award, best_before, caveats, challenged, draw, ended_by, excluded_presses,
    in_words, new_best, pot_from_sums, pot_in_short, why, won_alone,
};
pub(crate) use rules::{how_to_win, party_rule};
pub(crate) use scorecard::{Cell, ScorecardText};
pub(crate) use seesaw_catalogue::{fill, fill_in};
pub(crate) use show::{
    blind_finish, feat, late_start, own_late_start, special, stakes, timing, title,
};
pub(crate) use standing::{coming_up, outlook, round_note};
pub(crate) use statistics::statistics;
pub(crate) use words::Words;

/// A suggested name for a new player, from random bits.
#[must_use]
pub(crate) fn suggested_name(words: &Words, random: u64) -> Name {
    let pick = |words: &[&'static str], bits: u64| {
        words[usize::try_from(bits % 16).expect("a remainder of sixteen is small")]
    };
    let adjective = pick(words.adjectives(), random);
    let animal = pick(words.animals(), random >> 32);
    let name = fill(words.suggested_name(), &[adjective, animal]);
    Name::clean(&name).expect("every suggested name has visible characters")
}

/// The arrow on the key of a side.
#[must_use]
pub(crate) const fn arrow(side: Direction) -> &'static str {
    match side {
        Direction::Left => "←",
        Direction::Right => "→",
    }
}

/// The number of the round, and how many there are. A single round is named by its length.
#[must_use]
pub(crate) fn round_of(words: &Words, snapshot: &Snapshot) -> String {
    match snapshot.settings.rounds() {
        1 => fill_in(words.single_round(), &[], &[snapshot.round_length().as_secs()]),
        rounds => fill_in(words.round_of(), &[], &[snapshot.round.into(), rounds.into()]),
    }
}

/// The heading that names the winners of the round or the match that has just ended.
#[must_use]
pub(crate) fn who_won(words: &Words, snapshot: &Snapshot) -> String {
    let names = place::winners(words, snapshot, view_model::winners(snapshot));
    match snapshot.phase {
        Phase::Podium { .. } => match_won(words, &names),
        _ => round_won(words, &names, snapshot.round),
    }
}

fn round_won(words: &Words, names: &[impl AsRef<str>], round: u8) -> String {
    let template = match names {
        [] => return fill_in(words.nobody_wins_round(), &[], &[round.into()]),
        [_] => words.one_wins_round(),
        _ => words.several_win_round(),
    };
    fill_in(template, &[&listing(words, names)], &[round.into()])
}

fn match_won(words: &Words, names: &[impl AsRef<str>]) -> String {
    match names {
        [] => words.nobody_wins_match().into(),
        [one] => fill(words.one_wins_match(), &[one.as_ref()]),
        several => fill(words.several_win_match(), &[&listing(words, several)]),
    }
}

/// The sentence that says what the session waits for before it can show anything.
#[must_use]
pub(crate) fn waiting_for(words: &Words, connection: Connection) -> &'static str {
    match connection {
        Connection::ReachingServer => words.reaching_server(),
        Connection::Reconnecting => words.reconnecting(),
        Connection::HostAbsent => words.host_absent().heading,
        Connection::FindingHost
        | Connection::CatchingUp
        | Connection::Connected { .. }
        | Connection::Ended(_) => words.finding_host(),
    }
}

/// The sentence that says what is wrong with the connection while the game goes on, if anything is.
#[must_use]
pub(crate) fn trouble(words: &Words, snapshot: &Snapshot) -> Option<&'static str> {
    match snapshot.connection {
        _ if view_model::is_cut_off(snapshot) => Some(words.cut_off()),
        Connection::Connected { server: false } => Some(words.no_new_players()),
        Connection::Connected { server: true } | Connection::Ended(_) => None,
        _ => Some(words.reconnecting()),
    }
}

/// The sentence for an event, if the player should read of it.
#[must_use]
pub(crate) fn event(words: &Words, event: &GameEvent, snapshot: &Snapshot) -> Option<String> {
    match event {
        GameEvent::Room(event) => room_event(words, event, snapshot),
        GameEvent::StartedOver => Some(words.started_over().into()),
        GameEvent::Crowded => Some(words.crowded().into()),
        GameEvent::Reacted { .. } => None,
    }
}

/// The toast about a player who is gone. Without a goodbye, it may be this page that has lost its network.
#[must_use]
pub(crate) fn departure(words: &Words, name: &Name, has_said_goodbye: bool) -> String {
    let template =
        if has_said_goodbye { words.left_the_game() } else { words.no_longer_connected() };
    fill(template, &[&isolated(name)])
}

fn room_event(words: &Words, event: &Event, snapshot: &Snapshot) -> Option<String> {
    let (template, name) = match event {
        Event::Joined { name } => (words.joined(), name),
        Event::Removed { name, by: None } => (words.removed(), name),
        Event::Removed { name, by: Some(by) } => {
            return Some(fill(words.removed_by(), &[&isolated(name), &isolated(by)]));
        }
        Event::HostChanged { host } if *host == snapshot.me => {
            return Some(words.you_host().into());
        }
        Event::HostChanged { host } => {
            return Some(fill(words.hosts(), &[&name(words, snapshot, snapshot.player(*host)?)]));
        }
        Event::Refused {
            reason: RefusalReason::Undecodable(DecodeError::Version { .. }), ..
        } => {
            return Some(words.outdated().into());
        }
        // See `departure`.
        Event::Left { .. } => return None,
        Event::Refused { .. } => return None,
    };
    Some(fill(template, &[&isolated(name)]))
}

/// The sentence that a screen reader says about news of the game. [`ended_by`] has the sentence about an early end,
/// and [`pause_end`] that about the end of a pause.
#[must_use]
pub(crate) fn news(words: &Words, news: News, snapshot: &Snapshot, mode: GameMode) -> String {
    match news {
        News::Count(count) => count.to_string(),
        News::Go | News::Light(Light::Green) => words.go().into(),
        // Amber says "stop" too, because speaking the word takes as long as the amber light lasts.
        News::Light(Light::Amber | Light::Red) => words.stop().into(),
        News::Rule(Twist::Arrow) => format!("{} {}", words.arrow_rule(), words.arrow_by_ear()),
        News::Rule(Twist::Beat) => format!("{} {}", words.beat_rule(), words.beat_by_ear()),
        News::Rule(twist) => words.twist_rule(twist).into(),
        News::Arrow(side) => words.side_name(side).into(),
        News::OffBeat(foul) => words.foul(foul).into(),
        News::SoonOver => words.soon_over().into(),
        News::TimeUp => words.time_up().into(),
        News::RoundOver { .. } | News::MatchOver { .. } => outcome(words, snapshot, mode),
        News::StartsLate => own_late_start(words, snapshot).into(),
        News::HeldBack => words.held_back().into(),
        News::MatchEnded | News::PauseEnds => String::new(),
    }
}

/// The sentence that says when a pause ends, if it ends by itself.
#[must_use]
pub(crate) fn pause_end(words: &Words, snapshot: &Snapshot) -> Option<String> {
    snapshot.next_in.and(waiting_in_pause(words, snapshot)).map(|sentence| sentence + ".")
}

/// The sentences that name the winners, this player's score and the standings; empty before there is a result.
fn outcome(words: &Words, snapshot: &Snapshot, mode: GameMode) -> String {
    let (template, score): (_, fn(&Words, &PlayerSnapshot) -> String) = match &snapshot.phase {
        Phase::Result { .. } => (words.you_got(), |_, me| me.balanced.to_string()),
        Phase::Podium { .. } => {
            (words.you_end_with(), |words, me| number::points(words, me.points))
        }
        _ => return String::new(),
    };
    // Between teams a player's points decide nothing.
    let has_points = snapshot.teams.is_none() || matches!(snapshot.phase, Phase::Result { .. });
    let me = snapshot.player(snapshot.me).filter(|me| me.rank > 0 && has_points);
    let own = me.map(|me| match view_model::earned_place(snapshot, me) {
        Some(place) => fill_in(template, &[&score(words, me)], &[place.into()]),
        None => words.you_got_nothing().into(),
    });
    let draw = if mode == GameMode::Practice { draw(words, snapshot) } else { None };
    let verdict = draw.unwrap_or_else(|| who_won(words, snapshot)) + ".";
    let sentences: Vec<_> = [Some(verdict), own, standing::spoken_standings(words, snapshot)]
        .into_iter()
        .flatten()
        .collect();
    sentences.join(" ")
}

/// The maximum number of names in a list. A longer list names three and counts the rest, so that a heading stays short.
const MAX_LISTED: usize = 4;

/// Names as a list in a sentence. A long list ends with the number of the others.
fn listing(words: &Words, names: &[impl AsRef<str>]) -> String {
    if names.len() <= MAX_LISTED {
        return joined(names, words.and());
    }
    let (told, others) = names.split_at(MAX_LISTED - 1);
    joined(told, ", ") + &fill_in(words.and_others(), &[], &[others.len() as u64])
}

/// The items with commas between them, and with `before_last` in place of the last comma.
fn joined(items: &[impl AsRef<str>], before_last: &str) -> String {
    let mut listed = String::new();
    for (at, item) in items.iter().enumerate() {
        let between = if at + 1 == items.len() { before_last } else { ", " };
        listed += if at == 0 { "" } else { between };
        listed += item.as_ref();
    }
    listed
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::language::tests::{load_all, words_of};
    use super::*;

    #[test]
    fn a_long_list_of_names_ends_with_the_number_of_the_others() {
        let words = &Words::english();
        let names = ["Ana", "Ben", "Cid", "Dan", "Eva"];
        assert_eq!(listing(words, &names[..1]), "Ana");
        assert_eq!(listing(words, &names[..4]), "Ana, Ben, Cid and Dan");
        assert_eq!(listing(words, &names), "Ana, Ben, Cid and 2 others");
    }

    #[test]
    fn a_single_round_is_not_counted() {
        let words = &Words::english();
        let mut snapshot = view_model::tests::snapshot(&[("Ana", 4)]);
        assert_eq!(round_of(words, &snapshot), "Round 1 of 3");
        snapshot.settings = snapshot.settings.with_rounds(1);
        assert_eq!(round_of(words, &snapshot), "15-second race");
    }

    #[test]
    fn any_number_of_winners_is_named() {
        let words = &Words::english();
        assert_eq!(round_won(words, &[""; 0], 1), "Nobody wins round 1");
        assert_eq!(round_won(words, &["Ana"], 1), "Ana wins round 1");
        assert_eq!(round_won(words, &["Ana", "Ben"], 2), "Ana and Ben win round 2");
        assert_eq!(match_won(words, &["Ana", "Ben", "Cid"]), "Ana, Ben and Cid win the match");
        assert_eq!(match_won(words, &[""; 0]), "Nobody wins the match");
        let words = words_of("es");
        assert_eq!(match_won(words, &["Ana", "Ben", "Cid"]), "Ana, Ben y Cid ganan la partida");
    }

    #[test]
    fn a_screen_reader_says_who_won_and_the_own_score() {
        let words = &Words::english();
        let players = view_model::tests::snapshot(&[("Ana", 4), ("Ben", 3)]);
        let mut snapshot = view_model::tests::podium_after(players, &[&[4, 3]]);
        snapshot.phase = Phase::Result { winners: vec![snapshot.me], last: false };
        snapshot.next_in = Some(Duration::from_secs(8));
        let round = news(words, News::RoundOver { won: true }, &snapshot, GameMode::Online);
        assert_eq!(
            round,
            "Ana wins round 1. Your score is 4, place 1. Standings: Ana\u{a0}(7), Ben\u{a0}(0)."
        );
        assert_eq!(pause_end(words, &snapshot).unwrap(), "Next round in 8 s.");
        snapshot.next_in = None;
        assert_eq!(pause_end(words, &snapshot), None);
        let mut snapshot = view_model::tests::podium_after(snapshot, &[&[4, 3], &[0, 0]]);
        let over = news(words, News::MatchOver { won: true }, &snapshot, GameMode::Online);
        assert_eq!(
            over,
            "Ana wins the match. You have 7 points, place 1. Standings: Ana\u{a0}(7), Ben\u{a0}(0)."
        );
        snapshot.players[0].points = 1;
        for (code, expected) in [("en", " 1 point,"), ("de", " 1 Punkt,"), ("es", " 1 punto,")] {
            let over =
                news(words_of(code), News::MatchOver { won: true }, &snapshot, GameMode::Online);
            assert!(over.contains(expected), "{over}");
        }
        snapshot.players[0].rank = 0;
        assert_eq!(
            news(words, News::MatchOver { won: false }, &snapshot, GameMode::Online),
            "Ana wins the match."
        );
        assert_eq!(news(words, News::Count(3), &snapshot, GameMode::Online), "3");
    }

    #[test]
    fn a_player_without_a_press_is_told_no_place() {
        let players = view_model::tests::snapshot(&[("Ana", 0), ("Ben", 0)]);
        let podium = view_model::tests::podium_after(players, &[&[0, 0]]);
        let phase = Phase::Result { winners: Vec::new(), last: true };
        let result = Snapshot { phase, ..podium.clone() };

        let said = |snapshot| outcome(&Words::english(), snapshot, GameMode::Online);

        assert_eq!(said(&result), "Nobody wins round 1. Your score is 0.");
        assert!(said(&podium).starts_with("Nobody wins the match. Your score is 0."));
    }

    #[test]
    fn every_suggested_name_is_a_name() {
        load_all();
        for language in languages() {
            let words = language.words();
            for (low, adjective) in (0_u64..).zip(words.adjectives()) {
                for (high, animal) in (0_u64..).zip(words.animals()) {
                    let whole = fill(words.suggested_name(), &[adjective, animal]);
                    assert_eq!(suggested_name(words, low | high << 32).as_str(), whole);
                }
            }
        }
    }
}

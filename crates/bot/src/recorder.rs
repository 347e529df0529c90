//! Records when each bot of this process pressed, and when the other bots learned of it. All bots share one clock, so
//! the delays are exact.

use std::collections::BTreeMap;
use std::time::Duration;

use game::limits::HIDDEN_FINISH;
use game::result::PlayerResult;
use game::stage::RoundId;
use game::{Phase, PlayerSnapshot, Session, Snapshot};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;

use crate::report::{Delays, PlayerReport, Rate, RoundReport};
use crate::traffic::{HostTraffic, Traffic};

/// How many bots, from the first, record when they learn of the others' presses. That takes a snapshot after each
/// message, so a hundred of them would mostly measure how long they wait for each other.
const OBSERVERS: usize = 8;

/// The records of the rounds.
pub(crate) struct Recorder {
    names: Vec<String>,
    numbers: BTreeMap<PlayerId, usize>,
    /// The rounds that have no report yet.
    rounds: BTreeMap<RoundId, Round>,
    /// The last report of each other round, and how many presses of all players it rests on.
    reported: BTreeMap<RoundId, (RoundReport, u64)>,
    /// The reports whose winners have changed since they were taken.
    corrections: Vec<RoundReport>,
}

/// One round. Players are named by their numbers.
struct Round {
    length: Duration,
    /// When the hidden presses begin. They count, but their delays are not measured.
    hidden_from: Option<Instant>,
    /// When each player has pressed.
    made: Vec<Vec<Instant>>,
    /// `seen[a][b]` is the number of presses by player `b` that observer `a` has seen.
    seen: Vec<Vec<usize>>,
    delays: Delays,
    /// The final counts, as each player knows them.
    counted: Vec<Option<Vec<u64>>>,
    /// Whether each player's result is [settled](is_settled).
    settled: Vec<bool>,
    /// The winners according to the player who knows the most presses, and (below) the number of those.
    winners: Vec<String>,
    presses: u64,
    /// For each guest: its total traffic with the host when the round began, and (below) its traffic during the round.
    began: Vec<Option<HostTraffic>>,
    traffic: Vec<Option<HostTraffic>>,
    /// The CPU time of this process when the round began.
    cpu_at_start: Option<Duration>,
    /// The CPU time that the round took.
    cpu_used: Option<Duration>,
}

impl Recorder {
    /// A recorder for players with these ids and names.
    pub(crate) fn new(players: impl IntoIterator<Item = (PlayerId, String)>) -> Self {
        let (ids, names): (Vec<_>, Vec<_>) = players.into_iter().unzip();
        let numbers = ids.into_iter().enumerate().map(|(number, id)| (id, number)).collect();
        Self {
            names,
            numbers,
            rounds: BTreeMap::new(),
            reported: BTreeMap::new(),
            corrections: Vec::new(),
        }
    }

    /// Whether this is one of the players.
    pub(crate) fn has(&self, player: PlayerId) -> bool {
        self.numbers.contains_key(&player)
    }

    /// A player has pressed a key.
    pub(crate) fn record_press(&mut self, player: usize, round: RoundId, at: Instant) {
        let players = self.names.len();
        let round = self.rounds.entry(round).or_insert_with(|| Round::new(players));
        round.made[player].push(at);
    }

    /// Whether [`Self::look`] needs a player's snapshot while that player plays `round`. A player who measures no delays
    /// must only report the start of the round.
    pub(crate) fn wants_snapshot(&self, player: usize, round: RoundId) -> bool {
        let has_begun = self.rounds.get(&round).is_some_and(|round| round.began[player].is_some());
        player < OBSERVERS || !has_begun
    }

    /// Compares a player's snapshot with the recorded presses. `traffic` is the player's traffic with the host so far.
    pub(crate) fn look(
        &mut self,
        player: usize,
        now: Instant,
        snapshot: &Snapshot,
        traffic: Option<HostTraffic>,
    ) {
        let players = self.names.len();
        let id = snapshot.round_id();
        let round = match snapshot.phase {
            Phase::Playing { .. } => self.rounds.entry(id).or_insert_with(|| Round::new(players)),
            Phase::Tally { .. } | Phase::Result { .. } => match self.rounds.get_mut(&id) {
                Some(round) => round,
                None => return,
            },
            _ => return,
        };
        round.length = snapshot.round_length();
        if player < OBSERVERS {
            let counts = snapshot.players.iter();
            let counts = counts.filter_map(|of| Some((*self.numbers.get(&of.id)?, presses(of))));
            for (pressing, count) in counts {
                round.see(player, pressing, count, now);
            }
        }
        if let Phase::Playing { left } = snapshot.phase {
            round.hidden_from = Some(now + left - HIDDEN_FINISH);
            round.begin(player, traffic);
        } else {
            round.end(player, traffic);
        }
    }

    /// Records the results that a player shows between rounds or on the podium. Returns whether there may be something
    /// to report.
    pub(crate) fn look_at_results(
        &mut self,
        player: usize,
        session: &Session,
        snapshot: &Snapshot,
    ) -> bool {
        if !matches!(snapshot.phase, Phase::Result { .. } | Phase::Podium { .. }) {
            return false;
        }
        let state = session.state();
        for result in &snapshot.result.rounds {
            let id = &result.id;
            let outcome = &result.outcome;
            let sum = |player: &PlayerResult| player.tally.presses();
            let presses = result.players.iter().map(sum).sum();
            let winners = || -> Vec<String> {
                let winners = state.members().into_iter().filter(|it| outcome.winners.contains(it));
                winners.filter_map(|it| Some(snapshot.player(it)?.name.to_string())).collect()
            };
            if let Some(round) = self.rounds.get_mut(id) {
                let counted = round.counted[player].insert(vec![0; self.names.len()]);
                for (bot, &number) in &self.numbers {
                    counted[number] = result.player(*bot).map_or(0, sum);
                }
                round.settled[player] = is_settled(session);
                if presses >= round.presses {
                    round.winners = winners();
                    round.presses = presses;
                }
            } else if let Some((report, known)) = self.reported.get_mut(id)
                && presses > *known
                && !session.is_result_provisional()
            {
                *known = presses;
                if std::mem::replace(&mut report.winners, winners()) != report.winners {
                    self.corrections.push(report.clone());
                }
            }
        }
        self.rounds.contains_key(&snapshot.round_id()) || !self.corrections.is_empty()
    }

    /// The reports of rounds that late presses have given to other winners.
    pub(crate) fn take_corrections(&mut self) -> Vec<RoundReport> {
        std::mem::take(&mut self.corrections)
    }

    /// Removes the oldest round and returns its report, if the round has a result and `are_final` accepts the number of
    /// players who know all presses.
    pub(crate) fn take_report(&mut self, are_final: impl Fn(usize) -> bool) -> Option<RoundReport> {
        let (&id, round) = self.rounds.first_key_value()?;
        let has_result = round.counted.iter().any(Option::is_some);
        if !has_result || !are_final(round.agreeing()) {
            return None;
        }
        let round = self.rounds.remove(&id)?;
        let presses = round.presses;
        let report = round.report(id, &self.names);
        self.reported.insert(id, (report.clone(), presses));
        Some(report)
    }
}

impl Round {
    fn new(players: usize) -> Self {
        Self {
            length: Duration::ZERO,
            hidden_from: None,
            made: vec![Vec::new(); players],
            seen: vec![vec![0; players]; OBSERVERS],
            delays: Delays::default(),
            counted: vec![None; players],
            winners: Vec::new(),
            presses: 0,
            settled: vec![false; players],
            began: vec![None; players],
            traffic: vec![None; players],
            cpu_at_start: None,
            cpu_used: None,
        }
    }

    /// Records that player `looking` has seen `count` presses of player `pressing`.
    fn see(&mut self, looking: usize, pressing: usize, count: u64, now: Instant) {
        let made = &self.made[pressing];
        let seen = &mut self.seen[looking][pressing];
        let count = usize::try_from(count).unwrap_or(usize::MAX).min(made.len());
        if *seen < count {
            if looking != pressing {
                let is_sent = |&&at: &&Instant| self.hidden_from.is_none_or(|from| at < from);
                let sent = made[*seen..count].iter().filter(is_sent);
                self.delays.extend(sent.map(|&at| now.saturating_since(at)));
            }
            *seen = count;
        }
    }

    fn begin(&mut self, player: usize, traffic: Option<HostTraffic>) {
        if self.began[player].is_none() {
            self.began[player] = traffic;
        }
        if self.cpu_at_start.is_none() {
            self.cpu_at_start = cpu_time();
        }
    }

    fn end(&mut self, player: usize, traffic: Option<HostTraffic>) {
        if let Some(began) = self.began[player].take()
            && let Some(now) = traffic
        {
            self.traffic[player] = Some(HostTraffic {
                sent: now.sent - began.sent,
                received: now.received - began.received,
            });
        }
        if let Some(began) = self.cpu_at_start
            && self.cpu_used.is_none()
        {
            self.cpu_used = cpu_time().map(|now| now.saturating_sub(began));
        }
    }

    /// How many players know all presses of the bots, and wait for no others.
    fn agreeing(&self) -> usize {
        let made: Vec<u64> = self.made.iter().map(|made| made.len() as u64).collect();
        let results = self.counted.iter().zip(&self.settled);
        results
            .filter(|&(counted, &is_settled)| is_settled && counted.as_ref() == Some(&made))
            .count()
    }

    fn report(self, id: RoundId, names: &[String]) -> RoundReport {
        // A bot that dropped out during the round counts as having seen no presses.
        let played = self.counted.iter().zip(&self.made);
        let played: Vec<_> = played
            .filter(|(counted, made)| counted.is_some() || !made.is_empty())
            .map(|(counted, _)| counted)
            .collect();
        let min_count = |player: usize| {
            let counts =
                played.iter().map(|counted| counted.as_ref().map_or(0, |counted| counted[player]));
            counts.min().unwrap_or_default()
        };
        let players = names.iter().zip(&self.made).enumerate().map(|(player, (name, made))| {
            PlayerReport { name: name.clone(), made: made.len() as u64, counted: min_count(player) }
        });
        let players: Vec<PlayerReport> = players.collect();
        let mut host = Traffic::default();
        let mut guests = Traffic::default();
        let mut guest_number = 0;
        for traffic in self.traffic.iter().flatten() {
            host += traffic.received;
            guests += traffic.sent;
            guest_number += 1;
        }
        let seconds = self.length.as_secs_f64();
        RoundReport {
            match_no: id.match_no,
            round: id.round_no,
            seconds,
            winners: self.winners,
            made: players.iter().map(|player| player.made).sum(),
            counted: players.iter().map(|player| player.counted).sum(),
            delay_ms: self.delays.percentiles(),
            host: Rate::new(host, seconds),
            guest: Rate::new(guests, seconds * f64::from(guest_number)),
            processor_seconds: self.cpu_used.map(|time| time.as_secs_f64()),
            players,
        }
    }
}

/// Whether the scores that a session shows are final, and lack nobody's presses.
pub(crate) fn is_settled(session: &Session) -> bool {
    !session.is_result_provisional() && session.caveats().missing.is_empty()
}

fn presses(player: &PlayerSnapshot) -> u64 {
    player.positive + player.negative
}

/// The CPU time that this process has used, if the system tells.
fn cpu_time() -> Option<Duration> {
    #[cfg(unix)]
    {
        use rustix::time::{ClockId, clock_gettime};
        Duration::try_from(clock_gettime(ClockId::ProcessCPUTime)).ok()
    }
    #[cfg(not(unix))]
    None
}

#[cfg(test)]
mod tests {
    use game::{Control, Direction};
    use sessions::Clients;
    use sessions::clients::player;

    use super::*;

    /// Lets time pass, and shows the recorder what the first client has then.
    fn watch(recorder: &mut Recorder, clients: &mut Clients, millis: u64) {
        clients.pass(Duration::from_millis(millis));
        recorder.look(0, clients.now(), &clients.snapshot(0), None);
        recorder.look_at_results(0, clients.session(0), &clients.snapshot(0));
    }

    #[test]
    fn a_bot_that_skips_snapshots_adds_no_delays() {
        let mut clients = Clients::connected(OBSERVERS + 1);
        let bots = (0..=OBSERVERS).map(|bot| (player(bot), format!("P{bot}")));
        let mut recorder = Recorder::new(bots);
        let traffic = Some(HostTraffic::default());
        clients.control(0, Control::Start);
        watch(&mut recorder, &mut clients, 5_000);
        let round = clients.snapshot(0).round_id();

        assert!(recorder.wants_snapshot(OBSERVERS, round));
        for bot in [1, OBSERVERS] {
            recorder.look(bot, clients.now(), &clients.snapshot(bot), traffic);
        }
        assert!(recorder.wants_snapshot(1, round));
        assert!(!recorder.wants_snapshot(OBSERVERS, round));

        clients.press(1, Direction::Left, 1);
        recorder.record_press(1, round, clients.now());
        watch(&mut recorder, &mut clients, 500);
        watch(&mut recorder, &mut clients, 15_000);
        recorder.look(OBSERVERS, clients.now(), &clients.snapshot(OBSERVERS), traffic);
        let delay = recorder.take_report(|_| true).unwrap().delay_ms.unwrap();
        assert!((delay.p99 - 500.0).abs() < 1.0, "{delay:?}");
    }

    #[test]
    fn a_report_waits_for_a_missing_player_or_is_corrected() {
        for can_wait in [true, false] {
            let mut clients = Clients::connected(3);
            let mut recorder = Recorder::new([(player(0), "P0".into())]);
            clients.control(0, Control::Start);
            watch(&mut recorder, &mut clients, 18_300);
            for key in [Direction::Left, Direction::Right] {
                clients.press(2, key, 3);
            }
            clients.fall_asleep(2);
            watch(&mut recorder, &mut clients, 4_000);
            let early = recorder.take_report(|agreeing| agreeing == 1 || !can_wait);
            assert_eq!(early.map(|it| it.winners), (!can_wait).then(Vec::new));
            clients.wake_up(2);
            watch(&mut recorder, &mut clients, 4_000);
            let mut reports = recorder.take_corrections();
            reports.extend(recorder.take_report(|agreeing| agreeing == 1));
            assert_eq!(reports.into_iter().map(|it| it.winners).collect::<Vec<_>>(), [["P2"]]);
        }
    }
}

//! The rounds of a match: a player's presses, and the stages that the host calls. [`stages`] says which stage
//! may follow, and [`sealing`](super::sealing) how the counts become final.

use protocol::delta::Delta;
use protocol::id::PlayerId;
use protocol::settings::Settings;
use protocol::stage::{Stage, StageRecord};
use protocol::time::Instant;

use super::links::Peer;
use super::role::Role;
use super::scores::Scores;
use super::{Session, stages};
use crate::input::Direction;
use crate::mutants::{self, Mutant};
use crate::party::{self, Fouls, Lights};
use crate::state::Span;
use crate::{limits, rules};

/// The player's part.
impl Session {
    /// A key was pressed. It counts if the round ran at the time stamp of the key event.
    pub(super) fn handle_press(&mut self, now: Instant, key: Direction, at: Instant) {
        let state = self.replicated.state();
        let (Some(record), Some(span)) = (state.stage(), state.round_span()) else {
            return self.handle_warm_up(key);
        };
        // A time stamp from the future is a fault of the shell, and gains nothing.
        let pressed_at = at.min(now);
        let at = self.clock.game(pressed_at);
        let plays = state.roster().contains(&self.me.player);
        let is_sealed = state.is_sealed(span.round, self.me.player);
        let is_early = || {
            at < span.starts_at + party::late_start(record.settings, span.round.round_no)
                && stages::leads_alone(record, &Scores::of(state), self.me.player)
        };
        if plays && !is_sealed && span.starts_at <= at && at < span.ends_at && !is_early() {
            let since_start = at.saturating_since(span.starts_at);
            let direction = rules::direction(key, record.settings, since_start);
            let lights = self.lights();
            if let Some(writer) = self.writers.get_mut(span.round)
                && lights.is_none_or(|lights| self.fouls.judge(lights, since_start))
            {
                if at + limits::HIDDEN_FINISH < span.ends_at {
                    writer.press(direction);
                } else {
                    writer.press_hidden(direction);
                }
                self.rhythm.press(key, pressed_at);
                self.merge_own(span.round);
            }
        }
    }

    /// The traffic light of the round that is played or shown, if it is a final.
    #[must_use]
    pub fn lights(&self) -> Option<Lights> {
        let record = self.state().stage()?;
        Lights::of(self.game, record.settings, record.round)
    }

    /// This player's presses on red, if it plays or has played the final that is shown.
    #[must_use]
    pub fn fouls(&self) -> Option<&Fouls> {
        self.lights().and(self.writer(self.state().stage()?.round)).map(|_| &self.fouls)
    }

    /// Wakes the session when the Party rules change whose presses count, so that the page shows it at once.
    fn watch_party(&mut self, now: Instant, span: Span) {
        let Some(record) = self.state().stage().filter(|it| it.settings.party()) else { return };
        let since_start = self.clock.game(now).saturating_since(span.starts_at);
        let waits = [
            party::late_start(record.settings, span.round.round_no).checked_sub(since_start),
            self.lights().map(|lights| lights.at(since_start).left),
            self.fouls().and_then(|fouls| fouls.held_for(since_start)),
        ];
        if let Some(wait) = waits.into_iter().flatten().filter(|wait| !wait.is_zero()).min() {
            self.wake.wake_at(self.clock.local(span.starts_at + since_start + wait));
        }
    }

    /// Commits this replica to its count, seals it, and as the host calls the result, when it is time.
    pub(super) fn advance_round(&mut self, now: Instant) {
        let span = self.state().round_span();
        self.reveal_except(span.map(|span| span.round));
        let Some(span) = span else { return self.advance_pause(now) };
        let game = self.clock.game(now);
        if self.is_host() && span.starts_at > game + limits::START_AHEAD {
            // An earlier host called a start that is too far away, while this player could not read the
            // game's clock yet.
            return self.call_in_time(now, stages::end_of_match(self.state()));
        }
        if self.is_host() {
            let record = stages::with_latecomers(self.state(), &self.presence, game);
            self.call(record);
        }
        self.commit(now, span);
        self.watch_party(now, span);
        for at in [span.starts_at, span.ends_at, span.ends_at + limits::SEAL_GRACE] {
            let at = self.clock.local(at);
            if at > now {
                self.wake.wake_at(at);
            }
        }
        if mutants::is(Mutant::Seal) && game >= span.starts_at {
            self.close_count(span.round);
            self.reveal_except(None);
        }
        // A guest that has not read its host's clock yet may be ahead, and would end its count too early.
        let knows_time = self.role.host_link().is_none() || self.clock.samples() > 0;
        if knows_time && game >= span.ends_at + limits::SEAL_GRACE {
            self.advance_sealing(now, span);
            if self.may_call_by_itself(now) {
                self.close_round(now, span);
            }
        }
    }
}

/// The host's part. A player that does not host calls nothing.
impl Session {
    /// The host goes on by hand: from the lobby with `Stage::Lobby`, and from a result with
    /// `Stage::Result`. A click that arrives after the pause changes nothing.
    pub(super) fn handle_next(&mut self, now: Instant, from: &Stage) {
        let now = self.clock.game(now);
        let state = self.replicated.state();
        if state.stage().is_some_and(|record| record.stage == *from) {
            self.call(stages::after_pause(state, &self.presence, now));
        }
    }

    pub(super) fn handle_to_lobby(&mut self) {
        self.call(stages::next_match(self.replicated.state()));
    }

    /// Plays another match with these settings, or waits for players in its lobby.
    pub(super) fn handle_rematch(&mut self, now: Instant, settings: Settings) {
        let now = self.clock.game(now);
        let state = self.replicated.state();
        if matches!(state.stage().map(|record| &record.stage), Some(Stage::Podium { .. })) {
            let lobby = || stages::next_match(state).map(|lobby| StageRecord { settings, ..lobby });
            self.call(stages::rematch(state, &self.presence, settings, now).or_else(lobby));
        }
    }

    pub(super) fn handle_end_match(&mut self) {
        self.call(stages::end_of_match(self.replicated.state()));
    }

    pub(super) fn handle_settings(&mut self, settings: Settings) {
        self.call(stages::lobby_with(self.replicated.state(), settings));
    }

    /// Lets nobody new in from now on, or everybody again.
    pub(super) fn handle_door(&mut self, door_closed: bool) {
        let record = self.state().stage().filter(|record| record.door_closed != door_closed);
        self.call(record.map(|record| StageRecord { door_closed, ..record.clone() }));
    }

    /// As the host: new players must know another code from now on.
    pub(super) fn handle_replace_link(&mut self) {
        if self.is_host() {
            self.invite_codes.replace(&self.secret);
            self.call(self.state().stage().cloned());
            // A host that came back with the former code would refuse everybody.
            self.persistence.save_at_once();
        }
    }

    /// Whether the host may call a stage by itself. It may not for a moment after it took over or was alone,
    /// because others may be about to find it. After a sleep it may not until a guest has answered a ping, nor
    /// while all guests are silent: its network may be gone.
    pub(super) fn may_call_by_itself(&mut self, now: Instant) -> bool {
        let Role::Host(hosting) = &self.role else { return false };
        let (state, presence) = (self.replicated.state(), &self.presence);
        // A player that has just come back may know of a stage that this host does not.
        let is_here = |player| {
            let link = self.links.with_player(player);
            presence.contains(player) && !link.is_some_and(|link| self.is_catching_up(link))
        };
        let is_missing = |&player: &PlayerId| state.is_member(player) && !is_here(player);
        if let Some((players, until)) = hosting.awaited(now)
            && players.iter().any(is_missing)
        {
            self.wake.wake_at(until);
            return false;
        }
        let is_heard = |peer: &Peer| peer.liveness.silent_since().is_none();
        presence.is_alone(self.me.player)
            || (self.links.peers().any(is_heard)
                && (self.has_guests_besides(self.me.player) || !self.page.is_waking(now)))
    }

    /// Calls the result when every connected player has sealed, or the time for it is up.
    fn close_round(&mut self, now: Instant, span: Span) {
        let deadline = span.ends_at + limits::TALLY;
        let state = self.replicated.state();
        let game = self.clock.game(now);
        if stages::unsealed(state, &self.presence).is_empty() || game >= deadline {
            let result = |record: &StageRecord| {
                let next_at = record.settings.pause().map(|pause| game + pause);
                StageRecord { next_at, stage: Stage::Result, ..record.clone() }
            };
            self.call_in_time(now, state.stage().map(result));
        } else {
            self.wake.wake_at(self.clock.local(deadline));
        }
    }

    /// Calls a stage whose time has come, then advances it. The recursion ends because the times of a
    /// new stage are in the future.
    pub(super) fn call_in_time(&mut self, now: Instant, record: Option<StageRecord>) {
        let called = |it: &Self| it.state().stage().map(|record| (record.term, record.step));
        let before = called(self);
        self.call(record);
        if called(self) != before {
            self.advance_round(now);
        }
    }

    /// As the host: calls a stage, in the present term, as its next step and with the present invite
    /// code.
    pub(super) fn call(&mut self, record: Option<StageRecord>) {
        let (Some(mut record), Role::Host(hosting)) = (record, &mut self.role) else { return };
        record.step = hosting.next_step();
        record.term = self.state().host_term().expect("a host holds a term");
        record.invite_codes = self.invite_codes;
        // Only a round that has its result now adds presses. Those that came late in earlier ones stay late.
        let presses = |record: &StageRecord| Scores::at(self.state(), record).presses();
        let held = self.state().stage();
        let held = held.filter(|held| held.round.match_no == record.round.match_no);
        record.presses = held.map_or(0, |held| {
            let now = presses(held);
            let late = self.sealing.late_presses(self.state(), record.round, self.me.player);
            // Some of the presses may have been left out since.
            held.presses.min(now) + presses(&record).saturating_sub(now).saturating_sub(late)
        });
        self.merge(&Delta { stage: Some(record), ..Delta::default() }, None);
    }
}

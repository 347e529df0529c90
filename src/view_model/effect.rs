//! The effects of a new snapshot and of an event of the session. The functions here decide them, and
//! the game page carries them out in their order.

use std::rc::Rc;

use game::gesture::Reaction;
use game::rules::Outcome;
use game::settings::Settings;
use game::stage::RoundId;
use game::{GameEvent, Snapshot, StartGate};
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::DecodeError;
use seesaw_protocol::profile::Colour;
use seesaw_room::{Connection, Echoes, Ending, Event, RefusalReason};

use super::game_view::GameView;
use super::results::early_end::was_ended_early;
use super::round::duel::has_tried_both_sides;
use super::round::news::{News, news, news_of_view};
use super::shared::connection::ConnectionHistory;
use super::shared::page::Page;
use super::shared::player::colour_to_take;

/// Something that the game page does.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Effect<'event> {
    /// Change this player's colour to the given one, because a player who joined earlier has the current one.
    ChangeColour(Colour),
    /// Withdraw this player's choice of a team, because the other team needs the player. Otherwise the choice would
    /// move this player later, at somebody else's tap.
    WithdrawTeamChoice,
    /// Give a new game the settings that its host chose last.
    RestoreSettings,
    /// Start the match of a practice or of a duel.
    StartMatch,
    /// Draw the new snapshot. Without this effect it is not shown.
    Draw,
    /// A round has a result: record this player's score, and show the person's best one. `None` if
    /// this player did not play or the round was twisted, and no best score is to be shown.
    RecordScore(Option<Score>),
    /// Put this into the live region, for a screen reader.
    AnnounceToScreenReader(News),
    /// Show a player's reaction for some seconds.
    React(PlayerId, Reaction),
    /// Show a toast that an interrupted connection is restored.
    ToastReconnected,
    /// Show a toast that the player with this name is gone.
    ToastDeparture(&'event Name),
    /// Show a toast that describes the event.
    ToastEvent(&'event GameEvent),
    /// The game has a new invitation: put it into the page's address, and show a toast.
    ReplaceInvitation(Invitation),
    /// The player has left the game: keep its identity for a return by the link, and show the landing page.
    Leave(RoomId),
    /// Log that a message of another player was refused, for developers.
    LogRefusal(RefusalReason),
}

/// A player's score of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Score {
    /// The length of the round in seconds.
    pub(crate) secs: u64,
    pub(crate) balanced: u64,
}

/// Whom the player plays against.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum GameMode {
    /// People at other devices.
    #[default]
    Online,
    /// Bots and ghosts in this tab.
    Practice,
    /// A second person at this device.
    Duel,
}

/// The state that a new snapshot is compared with: what the game page has shown so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shown {
    mode: GameMode,
    view: Option<Rc<GameView>>,
    connection: ConnectionHistory,
    /// The last round whose result was shown.
    scored: Option<RoundId>,
    /// Whether the page has waited so long that an absent host is a failure.
    has_host_timed_out: bool,
    /// Whether this player has been shown as the host of a new game, or as the guest of another player.
    has_begun: bool,
    /// See [`Self::ended_by`].
    ended_by: Option<(PlayerId, Name)>,
}

impl Shown {
    /// The state before the first snapshot of a game.
    #[must_use]
    pub(crate) fn new(mode: GameMode) -> Self {
        Self { mode, ..Self::default() }
    }

    #[must_use]
    pub(crate) const fn mode(&self) -> GameMode {
        self.mode
    }

    /// The snapshot that is shown; `None` before the first.
    #[must_use]
    pub(crate) fn snapshot(&self) -> Option<&Rc<Snapshot>> {
        self.view().map(|view| &view.snapshot)
    }

    /// The page that is shown.
    #[must_use]
    pub(crate) fn page(&self) -> Page {
        match self.snapshot() {
            None => Page::Connecting,
            Some(_) if self.view().is_some_and(GameView::lacks_web_rtc) => Page::Failure,
            Some(snapshot)
                if self.has_host_timed_out && snapshot.connection == Connection::HostAbsent =>
            {
                Page::Failure
            }
            Some(snapshot) => Page::of(snapshot),
        }
    }

    /// Whether the page is one on which this device plays: a round that it does not just watch, or the start of a duel.
    #[must_use]
    pub(crate) fn is_played_with_keys(&self) -> bool {
        let section = self.page().section();
        if self.mode == GameMode::Duel {
            return matches!(section, Page::Lobby | Page::Playing);
        }
        let me = self.snapshot().and_then(|snapshot| snapshot.player(snapshot.me));
        section == Page::Playing && me.is_some_and(|me| me.plays)
    }

    pub(super) fn is_in_match(&self) -> bool {
        matches!(self.page().section(), Page::Playing | Page::Result)
    }

    /// The host who has ended the last match early, on the page that has followed that match: its podium or the lobby.
    #[must_use]
    pub(crate) const fn ended_by(&self) -> Option<&(PlayerId, Name)> {
        self.ended_by.as_ref()
    }

    /// From now on an absent host is a failure. The page still joins if the host comes.
    pub(crate) const fn expire_host_timeout(&mut self) {
        self.has_host_timed_out = true;
    }

    /// The view that is shown; `None` before the first.
    #[must_use]
    pub(crate) fn view(&self) -> Option<&GameView> {
        self.view.as_deref()
    }

    /// The announcement of the winners, if the result of a new view has just become final, or was corrected.
    fn new_verdict(&self, new: &GameView) -> Option<Effect<'static>> {
        if new.is_undecided {
            return None;
        }
        let old = self.view()?;
        let is_corrected = outcomes(&old.snapshot).ne(outcomes(&new.snapshot))
            || new.corrected.iter().any(|it| !old.corrected.contains(it));
        if old.is_undecided || is_corrected { announce_winners(&new.snapshot) } else { None }
    }

    /// The effects of a new view.
    #[must_use]
    pub(crate) fn effects(&self, view: &GameView) -> Vec<Effect<'static>> {
        let old = self.snapshot().map(Rc::as_ref);
        let new = &*view.snapshot;
        if old == Some(new) {
            let draw = (self.view() != Some(view)).then_some(Effect::Draw);
            return draw.into_iter().chain(self.new_verdict(view)).collect();
        }
        let mut effects = Vec::new();
        if let Some(colour) = colour_to_take(new) {
            effects.push(Effect::ChangeColour(colour));
        }
        if is_denied_team(new) {
            effects.push(Effect::WithdrawTeamChoice);
        }
        let needs_no_lobby = match self.mode {
            GameMode::Online => false,
            GameMode::Practice => true,
            GameMode::Duel => new.players.iter().all(has_tried_both_sides),
        };
        if needs_no_lobby && new.start == StartGate::Ready {
            effects.push(Effect::StartMatch);
            return effects;
        }
        effects.push(Effect::Draw);
        if self.mode == GameMode::Online && !self.has_begun && hosts_new_game(new) {
            effects.push(Effect::RestoreSettings);
        }
        if Page::of(new) == Page::Result && self.scored != Some(new.round_id()) {
            effects.push(Effect::RecordScore(score(new)));
        }
        if let Some(news) = news_of_view(self.view(), view) {
            effects.push(Effect::AnnounceToScreenReader(news));
        } else if old.is_some_and(|old| was_ended_early(old, new)) {
            effects.push(Effect::AnnounceToScreenReader(News::MatchEnded));
        } else {
            effects.extend(self.new_verdict(view));
        }
        if old.is_some_and(|old| old.invitation != new.invitation) {
            effects.push(Effect::ReplaceInvitation(new.invitation));
        }
        if new.connection == Connection::Ended(Ending::Left) {
            effects.push(Effect::Leave(new.invitation.room));
        }
        if self.connection.is_restored_by(new.connection) {
            effects.push(Effect::ToastReconnected);
        }
        effects
    }

    /// To be called for each [`Effect::Draw`]: this view is shown from now on.
    pub(crate) fn show(&mut self, view: Rc<GameView>) {
        let new = &*view.snapshot;
        let had_no_finding = self.view().is_some_and(|old| old.echoes == Echoes::Unknown);
        if had_no_finding && view.echoes == Echoes::Missing {
            // A server that closes the first socket at its probe has interrupted nothing that worked.
            self.connection = ConnectionHistory::Starting;
        }
        self.connection = self.connection.after(new.connection);
        if Page::of(new) == Page::Result {
            self.scored = Some(new.round_id());
        }
        let has_other_host =
            new.away.host.is_some() || new.players.iter().any(|it| it.host && it.id != new.me);
        self.has_begun |= hosts_new_game(new) || has_other_host;
        if self.snapshot().is_some_and(|old| was_ended_early(old, new)) {
            let host = new.players.iter().find(|it| it.host);
            self.ended_by = host.map(|it| (it.id, it.name.clone()));
        } else if self.snapshot().is_some_and(|old| old.match_no != new.match_no) {
            self.ended_by = None;
        }
        self.view = Some(view);
        if self.is_in_match() {
            self.ended_by = None;
        }
    }

    /// The effect of an event of the session, if it has one.
    #[must_use]
    pub(crate) fn effect_of_event<'event>(
        &self,
        event: &'event GameEvent,
    ) -> Option<Effect<'event>> {
        match event {
            GameEvent::Room(Event::Refused {
                reason: RefusalReason::Undecodable(DecodeError::Version { .. }),
                ..
            }) => Some(Effect::ToastEvent(event)),
            GameEvent::Room(Event::Refused { reason, .. }) => Some(Effect::LogRefusal(*reason)),
            // Before the first snapshot the page shows none of the players.
            _ if self.view.is_none() => None,
            GameEvent::Reacted { player, reaction } => Some(Effect::React(*player, *reaction)),
            GameEvent::Room(Event::Left { name }) => Some(Effect::ToastDeparture(name)),
            event => Some(Effect::ToastEvent(event)),
        }
    }
}

/// Whether this player is the first host of a game in which nobody has chosen or played anything. It has started the
/// game, or has taken over from a TV.
fn hosts_new_game(snapshot: &Snapshot) -> bool {
    snapshot.is_host()
        && Page::of(snapshot) == Page::Lobby
        && (snapshot.match_no, snapshot.settings) == (1, Settings::default())
        && snapshot.away.host.is_none()
}

/// Whether the lobby has this player in another team than the chosen one.
fn is_denied_team(snapshot: &Snapshot) -> bool {
    let Some(me) = snapshot.player(snapshot.me) else { return false };
    let Some((chosen, team)) = me.chosen_team.zip(me.team) else { return false };
    Page::of(snapshot) == Page::Lobby && chosen != team
}

/// The winners and the pot of each round of the match.
fn outcomes(snapshot: &Snapshot) -> impl Iterator<Item = &Outcome> {
    snapshot.result.rounds.iter().map(|round| &round.outcome)
}

/// The announcement of a result or the podium, if the snapshot has one.
fn announce_winners(snapshot: &Snapshot) -> Option<Effect<'static>> {
    news(None, snapshot).filter(|news| news.names_winners()).map(Effect::AnnounceToScreenReader)
}

/// This player's score of the round that the snapshot is about; `None` if it did not play. A twisted
/// round has none either, because it can't be compared with a personal best or replayed as a challenge.
fn score(snapshot: &Snapshot) -> Option<Score> {
    if snapshot.rule().is_some() {
        return None;
    }
    let me = snapshot.player(snapshot.me).filter(|me| me.plays)?;
    Some(Score { secs: snapshot.round_length().as_secs(), balanced: me.balanced })
}

#[cfg(test)]
mod tests {
    use core::slice;
    use core::time::Duration;

    use super::*;
    use crate::view_model::shared::player::tests::snapshot;
    use game::Phase;
    use seesaw_protocol::name::Name;

    /// A guest's snapshot of a game of two.
    fn guest(phase: Phase) -> Snapshot {
        let mut snapshot = snapshot(&[("Ana", 3), ("Ben", 4)]);
        snapshot.me = PlayerId::from_random(1);
        snapshot.players[1].colour = Colour::from(1);
        Snapshot { phase, start: StartGate::NotHost, ..snapshot }
    }

    #[test]
    fn an_absent_host_is_a_failure_only_after_a_calm_wait_and_until_it_comes() {
        let mut shown = Shown::default();
        shown.show(Rc::new(
            Snapshot { connection: Connection::HostAbsent, ..guest(Phase::Unknown) }.into(),
        ));
        assert_eq!(shown.page(), Page::Connecting);
        shown.expire_host_timeout();
        assert_eq!(shown.page(), Page::Failure);
        shown.show(Rc::new(guest(Phase::Lobby).into()));
        assert_eq!(shown.page(), Page::Lobby);
    }

    fn result() -> Snapshot {
        guest(Phase::Result { winners: vec![PlayerId::from_random(1)], last: false })
    }

    #[test]
    fn a_twisted_round_is_no_personal_best_and_no_challenge() {
        let settings = Settings::default().with_twist(Some(game::settings::Twist::Mix));
        let effects =
            |round| Shown::default().effects(&Snapshot { settings, round, ..result() }.into());
        assert!(effects(1).contains(&Effect::RecordScore(Some(Score { secs: 15, balanced: 4 }))));
        assert!(effects(2).contains(&Effect::RecordScore(None)));
    }

    #[test]
    fn a_corrected_result_is_announced_with_its_new_winner() {
        let mut shown = Shown::default();
        shown.show(Rc::new(result().into()));
        let winners = vec![PlayerId::from_random(0)];
        let outcomes = vec![(result().round_id(), Outcome { winners: winners.clone(), pot: 51 })];
        let snapshot = Snapshot {
            result: crate::view_model::tests::podium_after(result(), &[&[26, 25]]).result,
            ..guest(Phase::Result { winners, last: false })
        };
        let corrected = GameView { corrected: outcomes, ..snapshot.clone().into() };
        assert_eq!(
            shown.effects(&corrected),
            [Effect::Draw, Effect::AnnounceToScreenReader(News::RoundOver { won: false })]
        );
        shown.show(corrected.into());
        assert_eq!(shown.effects(&snapshot.into()), [Effect::Draw]);
    }

    #[test]
    fn a_result_is_announced_when_it_becomes_final_and_not_before() {
        let won = Effect::AnnounceToScreenReader(News::RoundOver { won: true });
        let undecided = Rc::new(GameView { is_undecided: true, ..result().into() });
        let mut shown = Shown::default();
        assert!(!shown.effects(&undecided).contains(&won));
        shown.show(undecided);
        assert_eq!(shown.effects(&result().into()), [Effect::Draw, won]);
    }

    #[test]
    fn a_guest_is_told_who_ended_the_match_until_the_next_one_begins() {
        let playing = guest(Phase::Playing { left: Duration::from_secs(3) });
        let lobby = Snapshot { match_no: 2, round: 0, ..guest(Phase::Lobby) };
        assert_eq!(
            effects(&[playing.clone(), lobby.clone()]),
            [Effect::AnnounceToScreenReader(News::MatchEnded)]
        );
        let mut shown = Shown::default();
        let names = [&playing, &lobby, &lobby, &playing].map(|snapshot| {
            shown.show(Rc::new(snapshot.clone().into()));
            shown.ended_by().map(|(_, name)| name.to_string()).unwrap_or_default()
        });
        assert_eq!(names, ["", "Ana", "Ana", ""]);
    }

    #[test]
    fn the_lobby_after_a_podium_no_longer_says_who_ended_the_match() {
        let playing =
            Snapshot { round: 2, ..guest(Phase::Playing { left: Duration::from_secs(3) }) };
        let podium =
            Snapshot { is_cut_short: true, ..guest(Phase::Podium { winners: Vec::new() }) };
        let lobby = Snapshot { match_no: 2, round: 0, ..guest(Phase::Lobby) };
        let mut shown = Shown::default();
        let says_so = [&playing, &podium, &podium, &lobby].map(|snapshot| {
            shown.show(Rc::new(snapshot.clone().into()));
            shown.ended_by().is_some()
        });
        assert_eq!(says_so, [false, true, true, false]);
    }

    /// The effects of the last of these snapshots, after the others were shown.
    fn all_effects(snapshots: &[Snapshot], mode: GameMode) -> Vec<Effect<'static>> {
        let (last, before) = snapshots.split_last().unwrap();
        let mut shown = Shown::new(mode);
        for snapshot in before {
            shown.show(Rc::new(snapshot.clone().into()));
        }
        shown.effects(&last.clone().into())
    }

    /// The effects in a game with people, apart from drawing.
    fn effects(snapshots: &[Snapshot]) -> Vec<Effect<'static>> {
        let mut effects = all_effects(snapshots, GameMode::Online);
        effects.retain(|effect| *effect != Effect::Draw);
        effects
    }

    fn connected(connection: Connection) -> Snapshot {
        Snapshot { connection, ..guest(Phase::Lobby) }
    }

    #[test]
    fn a_changed_snapshot_is_drawn_and_an_equal_one_is_not() {
        let lobby = guest(Phase::Lobby);
        assert_eq!(all_effects(slice::from_ref(&lobby), GameMode::Online), [Effect::Draw]);
        assert_eq!(all_effects(&[lobby.clone(), lobby.clone()], GameMode::Online), []);
        let changed = Snapshot { pot: 9, ..lobby.clone() };
        assert_eq!(all_effects(&[lobby, changed], GameMode::Online), [Effect::Draw]);
    }

    #[test]
    fn a_colour_that_an_earlier_player_has_is_changed() {
        let mut lobby = guest(Phase::Lobby);
        lobby.players[1].colour = lobby.players[0].colour;
        assert_eq!(effects(&[lobby]), [Effect::ChangeColour(Colour::from(1))]);
    }

    #[test]
    fn a_choice_of_team_that_the_lobby_can_not_follow_is_withdrawn() {
        use game::team::Team::{Left, Right};
        for (chosen, withdraws) in [(None, false), (Some(Right), false), (Some(Left), true)] {
            let mut lobby = guest(Phase::Lobby);
            lobby.players[1].team = Some(Right);
            lobby.players[1].chosen_team = chosen;
            assert_eq!(effects(&[lobby]).contains(&Effect::WithdrawTeamChoice), withdraws);
        }
    }

    #[test]
    fn a_new_game_gets_its_hosts_last_settings_once_and_a_friends_game_does_not() {
        let alone = Snapshot { start: StartGate::Alone, ..snapshot(&[("Ana", 0)]) };
        let restores = |before: &[Snapshot], new: &Snapshot| {
            effects(&[before, slice::from_ref(new)].concat()).contains(&Effect::RestoreSettings)
        };
        assert!(restores(&[], &alone));
        assert!(restores(&[Snapshot { host: None, ..alone.clone() }], &alone), "a TV has hosted");
        assert!(!restores(&[Snapshot { pot: 1, ..alone.clone() }], &alone), "only once");
        assert!(!restores(&[guest(Phase::Lobby)], &alone), "the friend is away for a moment");
        let chosen = Snapshot { settings: alone.settings.with_rounds(7), ..alone.clone() };
        assert!(!restores(&[], &chosen), "the page was reloaded");
        assert!(!all_effects(&[alone], GameMode::Practice).contains(&Effect::RestoreSettings));
    }

    #[test]
    fn the_first_host_of_a_tvs_game_gets_its_settings_although_a_friend_has_joined_too() {
        let hosted = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let mut hosted = Snapshot { phase: Phase::Lobby, ..hosted };
        hosted.players[1].colour = Colour::from(1);
        let mut on_tv = Snapshot { host: None, ..hosted.clone() };
        on_tv.players[0].host = false;
        let mut standing_in = hosted.clone();
        standing_in.away.host = Some(hosted.players[1].id);

        assert!(effects(&[on_tv, hosted.clone()]).contains(&Effect::RestoreSettings));
        assert!(!effects(&[standing_in, hosted]).contains(&Effect::RestoreSettings));
    }

    #[test]
    fn a_practice_starts_without_showing_its_lobby() {
        let lobby = Snapshot { start: StartGate::Ready, ..guest(Phase::Lobby) };
        assert_eq!(all_effects(slice::from_ref(&lobby), GameMode::Practice), [Effect::StartMatch]);
        assert_eq!(effects(slice::from_ref(&lobby)), [], "a host of people starts it by hand");
        let waiting = Snapshot { start: StartGate::Alone, ..lobby };
        assert_eq!(all_effects(&[waiting], GameMode::Practice), [Effect::Draw]);
    }

    #[test]
    fn a_duel_starts_when_both_players_have_pressed_both_sides() {
        let mut lobby = Snapshot { start: StartGate::Ready, ..guest(Phase::Lobby) };
        lobby.players[0].warm_up = (1, 1);
        lobby.players[1].warm_up = (7, 0);
        assert_eq!(all_effects(slice::from_ref(&lobby), GameMode::Duel), [Effect::Draw]);
        lobby.players[1].warm_up = (7, 1);
        assert_eq!(all_effects(&[lobby], GameMode::Duel), [Effect::StartMatch]);
    }

    #[test]
    fn a_result_records_the_score_then_announces_the_winner() {
        let won = News::RoundOver { won: true };
        let expected = [
            Effect::RecordScore(Some(Score { secs: 15, balanced: 4 })),
            Effect::AnnounceToScreenReader(won),
        ];
        let tally = guest(Phase::Tally { waiting_for: Vec::new() });
        assert_eq!(effects(&[tally, result()]), expected);
    }

    #[test]
    fn a_lost_round_is_announced() {
        let lost = guest(Phase::Result { winners: Vec::new(), last: false });
        let effects = effects(&[lost]);
        assert!(effects.contains(&Effect::AnnounceToScreenReader(News::RoundOver { won: false })));
    }

    #[test]
    fn a_score_is_recorded_once_for_each_round() {
        let records = |snapshots: &[Snapshot]| {
            let effects = effects(snapshots);
            effects.iter().any(|effect| matches!(effect, Effect::RecordScore(_)))
        };
        let late = Snapshot { pot: 8, ..result() };
        assert!(!records(&[result(), late]));
        assert!(!records(&[result(), guest(Phase::Unknown), result()]), "shown a second time");
        assert!(records(&[result(), Snapshot { round: 2, ..result() }]));
        assert!(records(&[result(), Snapshot { match_no: 2, ..result() }]));
    }

    #[test]
    fn a_player_who_watched_a_round_has_no_score() {
        let mut watched = result();
        watched.players[1].plays = false;
        assert!(effects(&[watched]).contains(&Effect::RecordScore(None)));
    }

    #[test]
    fn the_countdown_is_announced() {
        let phase = Phase::Countdown { left: Duration::from_millis(2_900) };
        let three = News::Count(3);
        let expected = [Effect::AnnounceToScreenReader(three)];
        assert_eq!(effects(&[guest(Phase::Lobby), guest(phase)]), expected);
    }

    #[test]
    fn a_restored_connection_has_a_toast_and_the_first_one_has_none() {
        let complete = connected(Connection::Connected { server: true });
        let lost = connected(Connection::Reconnecting);
        assert_eq!(effects(&[lost.clone(), complete.clone()]), []);
        let restored = effects(&[complete.clone(), lost, complete]);
        assert_eq!(restored, [Effect::ToastReconnected]);
    }

    #[test]
    fn the_game_page_is_left_by_a_player_who_left_and_not_by_one_who_was_removed() {
        let ended = |ending| effects(&[connected(Connection::Ended(ending))]);
        assert_eq!(ended(Ending::Left), [Effect::Leave(RoomId::from_random(1))]);
        assert_eq!(ended(Ending::Removed), []);
    }

    #[test]
    fn an_event_has_a_toast_once_a_snapshot_is_shown() {
        let joined = GameEvent::Room(Event::Joined { name: Name::clean("Cid").unwrap() });
        let mut shown = Shown::default();
        assert_eq!(shown.effect_of_event(&joined), None);
        shown.show(Rc::new(guest(Phase::Lobby).into()));
        assert_eq!(shown.effect_of_event(&joined), Some(Effect::ToastEvent(&joined)));
    }

    #[test]
    fn a_reaction_is_shown_and_has_no_toast() {
        let player = PlayerId::from_random(1);
        let reaction = Reaction::try_from(3).unwrap();
        let mut shown = Shown::default();
        shown.show(Rc::new(guest(Phase::Lobby).into()));
        let effect = Some(Effect::React(player, reaction));
        assert_eq!(shown.effect_of_event(&GameEvent::Reacted { player, reaction }), effect);
    }

    #[test]
    fn a_refusal_is_logged_and_has_no_toast() {
        let reason = RefusalReason::Full;
        let refused = GameEvent::Room(Event::Refused { player: None, refusal: None, reason });
        let mut shown = Shown::default();
        shown.show(Rc::new(guest(Phase::Lobby).into()));
        assert_eq!(shown.effect_of_event(&refused), Some(Effect::LogRefusal(reason)));
    }
}

//! Connects a game page to the game's join code: the host holds the code and answers knocks, and the others show it.

use game::Admission;
use game::reception::{Decider, Keeper, Member, Situation};
use seesaw_protocol::join_code::JoinCode;
use seesaw_room::Connection;
use yew::Callback;

use super::playing::Playing;
use crate::browser::{clock, random};
use crate::driver::ReceptionDriver;
use crate::storage::identity;
use crate::text::{self, Words};
use crate::view_model::{GameMode, Page};

#[derive(Clone, Copy)]
pub(crate) enum Msg {
    /// The reception's driver has events to handle.
    EventQueued,
    /// The host answers a knock.
    Answer { number: u32, admits: bool },
}

/// Somebody who waits for the host's decision.
#[derive(PartialEq)]
pub(super) struct Knock {
    /// Identifies the knock in [`Msg::Answer`].
    pub(super) number: u32,
    pub(super) name: String,
    /// The name of a player of the person's browser who was removed from this game.
    pub(super) removed: Option<String>,
    /// The number of further people waiting.
    pub(super) others_waiting: usize,
}

/// The reception of a game, as one page sees it.
pub(super) struct Reception {
    /// Whether this page is a display.
    is_display: bool,
    decider: Decider,
    on_event_queued: Callback<()>,
    /// `None` before the first snapshot, and after the end of the session.
    driver: Option<ReceptionDriver<Member>>,
    /// Whether the session was last told that a newcomer waits.
    has_reported_knock: bool,
}

impl Reception {
    /// `send` must forward its messages to [`Self::update`].
    pub(super) fn new(is_display: bool, send: &Callback<Msg>) -> Self {
        Self {
            is_display,
            decider: Decider::Host,
            on_event_queued: send.reform(|()| Msg::EventQueued),
            driver: None,
            has_reported_knock: false,
        }
    }

    /// Returns whether the page must be drawn again.
    pub(super) fn update(&mut self, msg: Msg, playing: Option<&Playing>) -> bool {
        let Some(driver) = &mut self.driver else { return false };
        let mut must_draw = true;
        match msg {
            Msg::EventQueued => must_draw = self.process_events(playing),
            Msg::Answer { number, admits } => driver.update_side(|member| {
                if let Some(keeper) = member.keeper_mut() {
                    keeper.decide(number, admits);
                }
            }),
        }
        if let Some(playing) = playing {
            self.report_knock(playing);
            self.report_code(playing);
        }
        must_draw
    }

    /// Closes the socket, and so gives up the code.
    pub(super) fn stop(&mut self) {
        self.driver = None;
    }

    /// Starts, updates or stops the reception to match the snapshot that is shown. The host holds the join code and
    /// sets the policy for admitting newcomers, and other players only show the code. Does nothing in a practice or
    /// a duel.
    pub(super) fn follow(&mut self, playing: Option<&Playing>) {
        let Some(playing) = playing else { return };
        let shown = playing.shown();
        if shown.mode() != GameMode::Online {
            return;
        }
        let Some(view) = shown.view() else { return };
        let snapshot = &view.snapshot;
        if matches!(snapshot.connection, Connection::Ended(_)) {
            self.stop();
            return;
        }

        // A reception serves one invitation, so it restarts when the host replaces the invitation.
        if let Some(driver) = &self.driver
            && driver.side().invitation() != snapshot.invitation
        {
            self.stop();
        }
        let driver = self.driver.get_or_insert_with(|| {
            let member = Member::new(snapshot.invitation, identity::load_code());
            ReceptionDriver::start(member, self.on_event_queued.clone())
        });

        let situation = Situation {
            is_host: snapshot.is_host(),
            is_connected: snapshot.connection == (Connection::Connected { server: true }),
            is_in_round: Page::of(snapshot).section() == Page::Playing,
            reported_code: view.reported_code,
            echoes: view.echoes,
        };
        let admission =
            snapshot.admission.unwrap_or(Admission::usual(self.is_display || view.has_display));

        let old_code = driver.side().code();
        driver.update_side(|member| {
            member.follow(clock::now(), situation, random::secret);
            if let Some(keeper) = member.keeper_mut() {
                keeper.set_admission(admission);
            }
        });
        self.save_code_if_changed(old_code);
        self.update_decider(playing);
        self.report_knock(playing);
        self.report_code(playing);
    }

    /// As the host, tells the session about a code that it has not reported to the guests yet.
    fn report_code(&self, playing: &Playing) {
        let Some(code) = self.keeper().and_then(Keeper::code) else { return };
        if playing.shown().view().is_some_and(|view| view.reported_code != Some(code)) {
            playing.driver().hold_code(code);
        }
    }

    /// On a display, tells the keeper whether a person is left who could be asked.
    fn update_decider(&mut self, playing: &Playing) {
        if !self.is_display {
            return;
        }
        let Some(driver) = &mut self.driver else { return };
        self.decider = playing.driver().expected_person().map_or(Decider::Nobody, Decider::Awaited);
        driver.update_side(|member| {
            if let Some(keeper) = member.keeper_mut() {
                keeper.set_decider(self.decider.clone());
            }
        });
    }

    /// Tells the session when a newcomer begins to wait, and when none is left, so that the next round can wait too.
    fn report_knock(&mut self, playing: &Playing) {
        let has_knock = self.first_knock().is_some();
        if has_knock != self.has_reported_knock {
            self.has_reported_knock = has_knock;
            playing.driver().set_newcomer_waits(has_knock);
        }
    }

    /// Handles the driver's pending events. Returns whether anything that the page shows has changed.
    fn process_events(&mut self, playing: Option<&Playing>) -> bool {
        let old_code = self.code();
        let old_knock = self.first_knock();
        let old_decider = self.decider.clone();
        if let Some(playing) = playing {
            // During a match, the end of a player's absence changes no snapshot.
            self.update_decider(playing);
        }
        if let Some(driver) = &mut self.driver {
            driver.process_events();
        }
        self.save_code_if_changed(old_code);
        self.code() != old_code || self.first_knock() != old_knock || self.decider != old_decider
    }

    pub(super) fn code(&self) -> Option<JoinCode> {
        self.driver.as_ref()?.side().code()
    }

    /// The knock to ask the host about on `page`. `None` during a round, which must not be interrupted.
    pub(super) fn knock_to_ask_about(&self, page: Page) -> Option<Knock> {
        if page.section() == Page::Playing { None } else { self.first_knock() }
    }

    /// What a display says about a newcomer for whom it can't decide.
    pub(super) fn line_for_display(&self, words: &Words) -> Option<String> {
        let knock = self.first_knock()?;
        let awaited = match &self.decider {
            Decider::Host => return None,
            Decider::Awaited(name) => text::fill(words.waiting_for(), &[&text::isolated(name)]),
            Decider::Nobody => words.waiting_for_player().to_owned(),
        };
        Some(format!("{}. {awaited}.", text::fill(words.knocks(), &[&knock.name])))
    }

    /// The first of the knocks that wait for the host's decision.
    fn first_knock(&self) -> Option<Knock> {
        let keeper = self.keeper()?;
        let mut pending_knocks = keeper.waiting();
        let (number, name) = pending_knocks.next()?;
        Some(Knock {
            number,
            name: text::isolated(name),
            removed: keeper.removed_name(number).map(text::isolated),
            others_waiting: pending_knocks.count(),
        })
    }

    /// The part of the reception that holds the code and answers knocks. Only the host has one.
    fn keeper(&self) -> Option<&Keeper> {
        self.driver.as_ref()?.side().keeper()
    }

    /// Keeps the code for a reload, if it has changed.
    fn save_code_if_changed(&self, old_code: Option<JoinCode>) {
        if let Some(code) = self.code()
            && Some(code) != old_code
        {
            identity::save_code(code);
        }
    }
}

//! The short-lived messages of a game page: toasts, and announcements for screen readers.

use game::Snapshot;
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use super::playing::Playing;
use crate::text;
use crate::view_model::{News, Page, Shown};

/// How long a toast is shown: time to look up and read a few words.
pub(super) const TOAST_DURATION_MS: u32 = 4_000;

/// How long a lobby says who has ended the match: long enough for a player who was still pressing keys.
const EARLY_END_DURATION_MS: u32 = 15_000;

/// The maximum number of toasts; a new toast then replaces the oldest. Only the newest is visible, but a screen reader
/// reads all.
const MAX_TOASTS: usize = 4;

#[derive(Clone, Copy)]
pub(crate) enum Msg {
    /// The time of the toast with this id is over.
    Expired(u32),
    /// [`EARLY_END_DURATION_MS`] have passed.
    EarlyEndExpired,
}

/// Who gets a toast.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Audience {
    Everybody,
    /// The page shows the change, but a screen reader would not notice it.
    ScreenReader,
}

struct Toast {
    id: u32,
    audience: Audience,
    text: AttrValue,
    _expiry: Timeout,
}

pub(super) struct Notices {
    send: Callback<Msg>,
    /// The oldest is first.
    toasts: Vec<Toast>,
    last_id: u32,
    /// The announcements that have not been released yet. The oldest is first.
    held_announcements: Vec<String>,
    announcement: AttrValue,
    /// The number of announcements so far.
    announcement_count: u32,
    /// Set while a match that was ended early is followed by its lobby.
    early_end_timer: Option<Timeout>,
    has_early_end_expired: bool,
}

impl Notices {
    /// `send` must forward its messages to [`Self::update`].
    pub(super) fn new(send: Callback<Msg>) -> Self {
        Self {
            send,
            toasts: Vec::new(),
            last_id: 0,
            held_announcements: Vec::new(),
            announcement: AttrValue::default(),
            announcement_count: 0,
            early_end_timer: None,
            has_early_end_expired: false,
        }
    }

    pub(super) fn update(&mut self, msg: Msg) {
        match msg {
            Msg::Expired(id) => self.toasts.retain(|toast| toast.id != id),
            Msg::EarlyEndExpired => self.has_early_end_expired = true,
        }
    }

    /// Times the line about an early end in a lobby, which may stand for minutes. A podium keeps that line, because it
    /// explains the scores.
    pub(super) fn follow_early_end(&mut self, shown: &Shown) {
        if shown.ended_by().is_none() {
            self.early_end_timer = None;
            self.has_early_end_expired = false;
        } else if shown.page() == Page::Lobby && self.early_end_timer.is_none() {
            let send = self.send.clone();
            let expire = move || send.emit(Msg::EarlyEndExpired);
            self.early_end_timer = Some(Timeout::new(EARLY_END_DURATION_MS, expire));
        }
    }

    pub(super) const fn has_early_end_expired(&self) -> bool {
        self.has_early_end_expired
    }

    /// Shows a toast for [`TOAST_DURATION_MS`].
    pub(super) fn toast(&mut self, text: AttrValue) {
        self.toast_to(Audience::Everybody, text);
    }

    /// As [`Self::toast`], for this audience.
    pub(super) fn toast_to(&mut self, audience: Audience, text: AttrValue) {
        self.last_id += 1;
        if self.toasts.len() == MAX_TOASTS {
            self.toasts.remove(0);
        }
        let id = self.last_id;
        let send = self.send.clone();
        let _expiry = Timeout::new(TOAST_DURATION_MS, move || send.emit(Msg::Expired(id)));
        self.toasts.push(Toast { id, audience, text, _expiry });
    }

    /// Holds a text for screen readers until [`Self::release_announcements`]. Up to four parts follow each other: who
    /// ended the match early, any caveats about the result, the news itself, and a new personal best.
    pub(super) fn announce(&mut self, news: News, playing: &Playing) {
        let words = text::current_language().words();
        let Some(snapshot) = playing.shown().snapshot() else { return };

        let mut text = text::news(words, news, snapshot, playing.shown().mode());
        if matches!(news, News::RoundOver { .. })
            && let Some(best) = playing.records().best()
            && let Some(new_best) = text::new_best(words, best)
        {
            text.push_str(&new_best);
        }
        if let Some(caveats) = playing.shown().view().and_then(|view| text::caveats(words, view))
            && news.names_winners()
        {
            text = format!("{caveats} {text}");
        }
        if let Some(host) = playing.shown().ended_by()
            && (news.names_winners() || news == News::MatchEnded)
        {
            text = format!("{}. {text}", text::ended_by(words, snapshot, host));
        }
        self.held_announcements.push(text);
    }

    /// Lets a screen reader speak the announcements that are held, if any. The seconds that are left of a pause are
    /// added only now, when they are right.
    pub(super) fn release_announcements(&mut self, snapshot: &Snapshot) {
        if self.held_announcements.is_empty() {
            return;
        }
        let words = text::current_language().words();
        self.held_announcements.extend(text::pause_end(words, snapshot));
        self.announcement = self.held_announcements.join(" ").into();
        self.held_announcements.clear();
        self.announcement_count += 1;
    }

    pub(super) fn latest_toast(&self) -> Option<AttrValue> {
        self.toasts_to(Audience::Everybody).last().map(|toast| toast.text.clone())
    }

    fn toasts_to(&self, audience: Audience) -> impl Iterator<Item = &Toast> {
        self.toasts.iter().filter(move |toast| toast.audience == audience)
    }

    /// Renders the toasts. Their containers are rendered even when empty, because a screen reader announces changes
    /// only in an element that already existed.
    pub(super) fn view_toasts(&self) -> Html {
        let line = |toast: &Toast| html! { <p key={toast.id}>{ &toast.text }</p> };
        html! {
            <>
                <div class="toasts" aria-live="polite">{ for self.toasts_to(Audience::Everybody).map(line) }</div>
                <div class="said" aria-live="polite">{ for self.toasts_to(Audience::ScreenReader).map(line) }</div>
            </>
        }
    }

    /// Renders the announcement for screen readers. It is time-critical, so it interrupts other speech.
    ///
    /// Each announcement is a new element. Firefox reports only the changed characters of a text, and Orca drops them
    /// if the timer has just changed to the same digit.
    pub(super) fn view_announcement(&self) -> Html {
        html! {
            <div class="said" aria-live="assertive"><p key={self.announcement_count}>{ &self.announcement }</p></div>
        }
    }
}

//! Messages between the tabs of one browser about their players. They detect a duplicated tab, and let a player
//! continue in another tab.

use core::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use seesaw_protocol::id::RoomId;

use super::identity;
use crate::shell::clock;
use crate::shell::tab_channel::{Reply, TabChannel};

/// The channel on which the tabs talk.
const CHANNEL: &str = "seesaw.identity";

/// How long a page waits for an answer before it takes the player for its own. A tab answers within a few milliseconds
/// unless it is busy, so the limit is generous. Only a page that finds no other tab, as after a crash, waits it out.
pub const ANSWER_MS: u32 = 1_000;

/// How long a page that does not block on an answer still accepts one.
pub const LATE_ANSWER_MS: u32 = 10_000;

/// The timeout for a tab to hand over its player, including saving its session and leaving the room. A tab that takes
/// longer is taken to be closed or suspended.
const HANDOVER_MS: u32 = 1_000;

/// The prefix of a query for the player with a given token, or for any player of a room.
const QUESTION: &str = "who is ";

/// The prefix of an answer, which ends with the player's token.
const ANSWER: &str = "this is ";

/// The prefix of a request to take over the player with a given token. The message ends with the time of the request.
const REQUEST: &str = "give me ";

/// The prefix of a message that carries a serialised player to its new tab.
const HANDOVER: &str = "take ";

/// The prefix of a notice to an unresponsive tab that another tab has taken its player.
const TAKEN: &str = "taken ";

/// Builds the start of a message from its prefix and the player's token or room id that it concerns.
fn header(prefix: &str, token_or_room: &str) -> String {
    prefix.to_owned() + token_or_room + ":"
}

/// Sends a message to the other tabs, and passes theirs to `on_message` until the channel is dropped.
fn send(message: &str, on_message: impl Fn(String) + 'static) -> Option<TabChannel> {
    let channel = TabChannel::open(CHANNEL, move |_, message| on_message(message))?;
    channel.send(message);
    Some(channel)
}

/// Answers other tabs for the player of this one, until it is dropped.
pub struct TabResponder {
    _channel: Option<TabChannel>,
}

impl TabResponder {
    /// Answers queries for this token and for players of this room. Calls `on_takeover` when another tab wants to take
    /// over this player. Without `BroadcastChannel` it does nothing, and no tab can ask.
    #[must_use]
    pub fn of(room: RoomId, token: String, on_takeover: impl Fn() + 'static) -> Self {
        let room = room.to_string();
        let on_message = move |reply: Reply<'_>, message: String| {
            for token_or_room in [&room, &token] {
                if message == header(QUESTION, token_or_room) {
                    reply.send(&(header(ANSWER, token_or_room) + &token));
                }
            }

            // While this tab was suspended, another tab has continued from the parked copy of the player. This tab gets
            // the notice when it wakes up, and must give the player up.
            if message == header(TAKEN, &token) {
                on_takeover();
            }

            // A request can arrive late if this tab was suspended. Ignore it once the requesting tab has timed out,
            // because that tab no longer expects the player.
            if let Some(time) = message.strip_prefix(&header(REQUEST, &token))
                && let Ok(asked_at) = time.parse::<u64>()
                && clock::wall_millis() < asked_at.saturating_add(HANDOVER_MS.into())
            {
                on_takeover();
            }
        };
        Self { _channel: TabChannel::open(CHANNEL, on_message) }
    }
}

/// A question to the other tabs. Dropping it withdraws the question.
pub struct Probe {
    _channel: Option<TabChannel>,
    _timeout: Timeout,
}

impl Probe {
    /// Asks for the player with a token, or for any player of a room. Calls `done` once: with the
    /// player's token when a tab answers, or with `None` after `timeout_ms`.
    pub fn ask(
        token_or_room: &str,
        timeout_ms: u32,
        done: impl FnOnce(Option<String>) + 'static,
    ) -> Self {
        // Several tabs may answer, and the timeout fires in any case. Only the first of these events calls `done`.
        let done = Rc::new(RefCell::new(Some(done)));
        let finish = move |token| {
            if let Some(done) = done.take() {
                done(token);
            }
        };

        let on_answer = finish.clone();
        let answer = header(ANSWER, token_or_room);
        let on_message = move |message: String| {
            if let Some(token) = message.strip_prefix(&answer) {
                on_answer(Some(token.to_owned()));
            }
        };
        let channel = send(&header(QUESTION, token_or_room), on_message);
        let timeout = Timeout::new(timeout_ms, move || finish(None));
        Self { _channel: channel, _timeout: timeout }
    }
}

/// Gives the player with this token to the tab that asked for it.
pub fn hand_over(room: RoomId, token: &str) {
    send(&(header(HANDOVER, token) + &identity::move_out(room)), drop);
}

/// A pending request to take over another tab's player. Dropping it cancels the request.
pub struct Takeover {
    _channel: Option<TabChannel>,
    _timeout: Timeout,
}

impl Takeover {
    /// Asks the other tabs to hand over the player with this token. Calls `done` once this tab has stored the player.
    /// If no tab answers in time, this tab uses the player's parked copy from `localStorage`, or calls
    /// `on_not_found` if there is no copy.
    pub fn ask(
        room: RoomId,
        token: &str,
        done: impl Fn() + Clone + 'static,
        on_not_found: impl FnOnce() + 'static,
    ) -> Self {
        let handover = header(HANDOVER, token);
        let on_handover = done.clone();
        let on_message = move |message: String| {
            if let Some(player) = message.strip_prefix(&handover) {
                identity::move_in(room, player);
                on_handover();
            }
        };
        let channel =
            send(&(header(REQUEST, token) + &clock::wall_millis().to_string()), on_message);

        let token = token.to_owned();
        let on_timeout = move || {
            let parked = identity::all_parked(room).find(|player| player.identity.token == token);
            let Some(player) = parked else {
                on_not_found();
                return;
            };
            identity::move_in(room, &player.serialised);
            // The other tab may only be suspended, and must give the player up when it wakes.
            send(&header(TAKEN, &token), drop);
            done();
        };
        Self { _channel: channel, _timeout: Timeout::new(HANDOVER_MS, on_timeout) }
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use super::*;
    use core::cell::Cell;
    use js_sys::{Function, Promise};
    use wasm_bindgen::JsValue;
    use wasm_bindgen_futures::JsFuture;
    use wasm_bindgen_test::wasm_bindgen_test;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    /// The token with which another tab answers, however busy the machine is.
    async fn holder(token_or_room: &str) -> Option<String> {
        holder_within(token_or_room, LATE_ANSWER_MS).await
    }

    async fn holder_within(token_or_room: &str, timeout_ms: u32) -> Option<String> {
        let mut probe = None;
        let answered = Promise::new(&mut |resolve: Function, _| {
            probe = Some(Probe::ask(token_or_room, timeout_ms, move |token| {
                resolve.call1(&JsValue::NULL, &token.into()).unwrap();
            }));
        });
        JsFuture::from(answered).await.unwrap().as_string()
    }

    #[wasm_bindgen_test]
    async fn a_player_is_found_by_its_token_and_by_its_room_while_its_page_is_open() {
        let room = RoomId::from_random(7);
        let responder = TabResponder::of(room, "here".to_owned(), || ());
        assert_eq!(holder("here").await.as_deref(), Some("here"));
        assert_eq!(holder(&room.to_string()).await.as_deref(), Some("here"));
        assert_eq!(holder_within("elsewhere", ANSWER_MS).await, None);
        drop(responder);
        assert_eq!(holder_within("here", ANSWER_MS).await, None);
    }

    #[wasm_bindgen_test]
    async fn only_the_tab_with_the_token_is_asked_for_its_player() {
        let room = RoomId::from_random(8);
        let asked = Rc::new(Cell::new(0));
        let count = |by| {
            let asked = Rc::clone(&asked);
            move || asked.set(asked.get() + by)
        };
        let _responders = [("one", 1), ("two", 10)]
            .map(|(token, by)| TabResponder::of(room, token.to_owned(), count(by)));
        let _takeover = Takeover::ask(room, "two", || (), || ());
        // Messages arrive in the order in which they were sent.
        assert_eq!(holder("one").await.as_deref(), Some("one"));
        assert_eq!(asked.get(), 10);
    }

    #[wasm_bindgen_test]
    async fn a_tab_that_was_suspended_keeps_its_player() {
        let asked = Rc::new(Cell::new(0));
        let count = Rc::clone(&asked);
        let room = RoomId::from_random(10);
        let _responder =
            TabResponder::of(room, "slow".to_owned(), move || count.set(count.get() + 1));
        let channel = TabChannel::open(CHANNEL, |_, _| {}).unwrap();
        let now = clock::wall_millis();
        for asked_at in [now - u64::from(HANDOVER_MS) - 1, now + u64::from(LATE_ANSWER_MS)] {
            channel.send(&(header(REQUEST, "slow") + &asked_at.to_string()));
        }
        assert_eq!(holder("slow").await.as_deref(), Some("slow"));
        assert_eq!(asked.get(), 1);
    }

    #[wasm_bindgen_test]
    async fn a_tab_that_was_closed_gives_no_player() {
        let mut takeover = None;
        let silence = Promise::new(&mut |resolve: Function, _| {
            let on_not_found = move || drop(resolve.call0(&JsValue::NULL));
            let done = || panic!("nobody has this player");
            takeover = Some(Takeover::ask(RoomId::from_random(9), "gone", done, on_not_found));
        });
        JsFuture::from(silence).await.unwrap();
    }
}

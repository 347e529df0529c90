//! The *cooldown* keeps a round's last presses and taps from hitting the next page's buttons.
//!
//! | module | job |
//! | --- | --- |
//! | [`rules`] | decides in plain Rust whether an input is meant for the new page |
//! | [`keys`] | lets keys and gamepads press the button that continues, once the rules allow it |
//! | [`overlay`] | shows the remaining time, and covers the places where taps have counted |
//! | [`pointer_pause`] | makes controls that have just appeared or moved ignore pointers for a moment |

mod keys;
mod overlay;
pub(super) mod pointer_pause;
mod rules;

use game::StartGate;

use self::keys::ContinueKeys;
use self::pointer_pause::PointerPause;
use crate::storage::preferences;
use crate::view_model::{GameMode, Page, Shown, can_start_match};

/// The cooldown of a player's page.
pub(crate) struct Cooldown {
    pointers: PointerPause,
    keys: ContinueKeys,
    button_layout: Option<ButtonLayout>,
}

/// The state that determines which buttons a page has, and where they are.
#[derive(Clone, Copy, PartialEq)]
struct ButtonLayout {
    page: Page,
    start: Option<StartGate>,
    can_start_match: bool,
    has_next_round_timer: bool,
    /// The number of the knock that the host is asked about.
    knock: Option<u32>,
    has_confirmation: bool,
}

impl Cooldown {
    pub(crate) fn new() -> Self {
        let keys = ContinueKeys::new(preferences::wants_one_key);
        Self { pointers: PointerPause::new(), keys, button_layout: None }
    }

    /// The time until the player's hands have rested after a round, if they press no more. `None` if they have rested,
    /// and during a round.
    pub(crate) fn quiet_left_ms(&self) -> Option<u32> {
        self.keys.quiet_left_ms()
    }

    /// Tells the listeners which page is about to be drawn, and whether its buttons change. `knock` is the number of
    /// the knock that the host will be asked about, and `has_confirmation` says whether the player will be asked to
    /// confirm a control.
    pub(crate) fn before_drawing(
        &mut self,
        page: Page,
        shown: Option<&Shown>,
        knock: Option<u32>,
        has_confirmation: bool,
    ) {
        let is_duel = shown.is_some_and(|shown| shown.mode() == GameMode::Duel);
        // A duel always uses A, D and gamepads.
        let extra_keys: fn() -> bool =
            if is_duel { || true } else { preferences::wants_extra_keys };
        self.keys.set_page(page, extra_keys);

        let snapshot = shown.and_then(Shown::snapshot);
        let new = ButtonLayout {
            // The countdown and the tally count as `Playing`.
            page: page.section(),
            start: snapshot.map(|snapshot| snapshot.start),
            can_start_match: snapshot.is_some_and(|snapshot| can_start_match(snapshot)),
            has_next_round_timer: snapshot.is_some_and(|snapshot| snapshot.next_in.is_some()),
            knock,
            has_confirmation,
        };
        let old = self.button_layout.replace(new);
        if let Some(old) = old
            && old != new
        {
            let round_ended = old.page == Page::Playing && new.page != Page::Playing;
            let match_ended = old.page != Page::Podium && new.page == Page::Podium;
            // Start takes the place of Ready or of Invite, at which the player may be aiming.
            let start_appeared = !old.can_start_match && new.can_start_match;
            self.pointers.handle_controls_change(round_ended || match_ended || start_appeared);
        }
    }
}

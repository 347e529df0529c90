//! Guards against unintended input: a tap on a button that has just appeared, presses that run on after a round, and
//! controls that can't be taken back during a match, such as Back.

use core::cell::RefCell;
use std::rc::{Rc, Weak};

use game::{Control, StartGate};
use yew::Callback;

use crate::browser::back::BackGuard;
use crate::browser::onward::OnwardKeys;
use crate::browser::sleep::Sleep;
use crate::memory::preferences;
use crate::view_model::{Company, Page, Shown, is_needed_by_others, must_confirm};

/// The state that determines which buttons a page has, and where they are.
#[derive(Clone, Copy, PartialEq)]
struct Controls {
    page: Page,
    start: Option<StartGate>,
    has_pause: bool,
    /// The knock that is asked about.
    knock: Option<u32>,
    has_question: bool,
}

/// The guards against the player's own hands.
struct Hands {
    sleep: Sleep,
    onward: OnwardKeys,
}

thread_local! {
    /// The window has one pair of hands, also while a practice is shown in front of a lobby.
    static HANDS: RefCell<Weak<RefCell<Hands>>> = const { RefCell::new(Weak::new()) };
}

/// The guards of a player's page.
pub(super) struct Guards {
    hands: Rc<RefCell<Hands>>,
    back: BackGuard,
    controls: Option<Controls>,
    /// A control that the player has used, and has not yet confirmed or cancelled.
    unconfirmed: Option<Control>,
}

impl Guards {
    pub(super) fn new(on_back: Callback<()>) -> Self {
        let back = BackGuard::new(move || on_back.emit(()));
        let hands = HANDS.with_borrow(Weak::upgrade).unwrap_or_else(|| {
            let onward = OnwardKeys::new(preferences::wants_one_key);
            Rc::new(RefCell::new(Hands { sleep: Sleep::new(), onward }))
        });
        HANDS.set(Rc::downgrade(&hands));
        Self { hands, back, controls: None, unconfirmed: None }
    }

    pub(super) const fn unconfirmed(&self) -> Option<&Control> {
        self.unconfirmed.as_ref()
    }

    /// Holds a control back until the player has answered the question about it.
    pub(super) fn ask_about(&mut self, control: Control) {
        self.unconfirmed = Some(control);
    }

    /// Ends the question, and returns the control that it was about.
    pub(super) const fn end_question(&mut self) -> Option<Control> {
        self.unconfirmed.take()
    }

    pub(super) fn before_drawing(&mut self, page: Page, shown: Option<&Shown>, knock: Option<u32>) {
        self.back.set_armed(shown.is_some_and(is_needed_by_others));
        // A question must not outlive its match, or its answer would hit the next match.
        self.unconfirmed.take_if(|control| !shown.is_some_and(|it| must_confirm(it, control)));
        let mut hands = self.hands.borrow_mut();
        let is_duel = shown.is_some_and(|it| it.company() == Company::Partner);
        hands.onward.show(page, if is_duel { || true } else { preferences::wants_extra_keys });
        let page = page.heading_of();
        let snapshot = shown.and_then(Shown::snapshot);
        let has_pause = snapshot.is_some_and(|snapshot| snapshot.next_in.is_some());
        let start = snapshot.map(|snapshot| snapshot.start);
        let now =
            Controls { page, start, has_pause, knock, has_question: self.unconfirmed.is_some() };
        if let Some(before) = self.controls.replace(now).filter(|&before| before != now) {
            hands.sleep.controls_change(
                before.page != page && (before.page == Page::Playing || page == Page::Podium),
            );
        }
    }
}

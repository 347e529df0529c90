//! The keyboard focus: whether this window has it, and where on the page it is when the page
//! changes.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, FocusOptions, HtmlElement};

use crate::browser::{self, page_lifecycle};
use crate::view_model::Page;

/// The attribute of the `html` element that names the page that is shown.
const PAGE: &str = "data-page";

/// The value of that attribute in `index.html`, before the app is loaded.
const SHELL: &str = "shell";

/// How long the focus stays on the detour of [`take_arrow_keys`], in milliseconds. A screen reader skips a focus that
/// has moved on before it gets to it.
const DETOUR_MS: u32 = 400;

/// Whether this page is visible while key presses go to another window. A hidden tab gets the focus when it is shown.
#[must_use]
pub(crate) fn is_elsewhere() -> bool {
    page_lifecycle::is_visible() && !browser::document().has_focus().unwrap_or(true)
}

/// Calls `on_change` with [`is_elsewhere`] when that may have changed, until the listeners are dropped.
pub(crate) fn listen(on_change: impl Fn(bool) + Clone + 'static) -> [EventListener; 3] {
    browser::listen(["focus", "blur", "visibilitychange"], move || on_change(is_elsewhere()))
}

/// Calls [`focus_page`] when the page changes, so that a screen reader announces the new page. Within one page, the
/// focus moves only if the focused element was removed.
///
/// It also writes the page's name to the `html` element, for the style sheet.
#[derive(Default)]
pub(crate) struct PageFocus {
    page: Option<Page>,
    /// The last element that was seen to have the focus. When a dialog is closed, the focus can be gone
    /// before the page is drawn without the dialog.
    focused: Option<Element>,
    /// Ends the detour of [`take_arrow_keys`].
    detour: Option<Timeout>,
}

impl PageFocus {
    /// To be called before the page is drawn again.
    pub(crate) fn before_drawing(&mut self) {
        self.focused = focused().or_else(|| self.focused.take());
    }

    /// To be called after this page was drawn.
    pub(crate) fn after_drawing(&mut self, page: Page) {
        let before = self.page.replace(page);
        if before == Some(page) {
            let is_removed = |element: &Element| !element.is_connected();
            if focused().is_none() && self.focused.as_ref().is_some_and(is_removed) {
                self.focused = None;
                focus_page();
            }
            return;
        }
        let root = browser::root();
        let is_first = root.get_attribute(PAGE).is_none_or(|name| name == SHELL);
        // `set_attribute` throws only for an invalid attribute name.
        let _ = root.set_attribute(PAGE, page.name());
        if is_first {
            // A screen reader reads the shell, which is the landing page. A game in a frame must not take the focus
            // from the site around it.
            let is_focus_free = browser::document().has_focus() == Ok(true) && focused().is_none();
            if page != Page::Landing && is_focus_free {
                self.enter(page);
            }
        } else if before.map(Page::section) != Some(page.section()) {
            browser::window().scroll_to_with_x_and_y(0.0, 0.0);
            self.enter(page);
        }
    }

    fn enter(&mut self, page: Page) {
        self.detour = if page.section() == Page::Playing { take_arrow_keys() } else { None };
        if self.detour.is_none() {
            focus_page();
        }
    }
}

/// Moves the focus so that a screen reader passes the arrow keys to the page. Returns the timer of the second step, or
/// `None` if this player only watches or has a sheet open, or the device needs no detour.
///
/// Once a person has read with ↓, Orca stays in browse mode wherever the page puts the focus. It then takes ← and
/// → as reading keys too, so the player never scores again. Orca does choose its mode anew when the focus leaves a
/// tooltip, and chooses focus mode in a toolbar.
fn take_arrow_keys() -> Option<Timeout> {
    if browser::sheets::topmost_open_sheet().is_some() {
        return None;
    }
    let detour = find("#arrow-keys-detour")?;
    let home = find("#arrow-keys-home")?;
    focus_in_place(&detour);
    Some(Timeout::new(DETOUR_MS, move || {
        // The player may have opened the menu meanwhile.
        if focused().as_ref() == Some(&*detour) {
            focus_in_place(&home);
        }
    }))
}

/// The element that has the focus.
fn focused() -> Option<Element> {
    let document = browser::document();
    let body = document.body().map(Element::from);
    document.active_element().filter(|element| Some(element) != body.as_ref())
}

/// Gives the focus to a control, and back to where it was when this is dropped.
pub(crate) struct BorrowedFocus(Option<Element>);

impl BorrowedFocus {
    pub(crate) fn for_control(control: &HtmlElement) -> Self {
        let lender = Self(focused());
        move_to(control);
        lender
    }
}

impl Drop for BorrowedFocus {
    fn drop(&mut self) {
        if let Some(lender) = self.0.as_ref().and_then(JsCast::dyn_ref) {
            move_to(lender);
        }
    }
}

fn move_to(control: &HtmlElement) {
    // It fails only for a hidden control, which needs no focus.
    let _ = control.focus();
}

/// Gives the focus to the page's `main` element, which has the name of its heading. While the arrow keys are
/// presses, the element of the component `ArrowKeys` gets the focus instead. Does not scroll.
///
/// The heading itself is no good target. When the focused element is removed, Orca silently moves to the first text of
/// the page, which is the heading, and then ignores that the heading gets the focus.
pub(crate) fn focus_page() {
    // An open sheet makes the page inert, so its first button stands in.
    let target = ["dialog[open] button", "#arrow-keys", "main"].into_iter().find_map(find);
    let Some(target) = target else { return };
    // A screen reader that has the focus inside the application must not be asked to choose its mode again.
    let has_arrow_keys = find("#arrow-keys [role=button]:focus").is_some();
    if !has_arrow_keys {
        focus_in_place(&target);
    }
}

/// Gives an element the focus without scrolling to it.
fn focus_in_place(target: &HtmlElement) {
    let options = FocusOptions::new();
    options.set_prevent_scroll(true);
    // It fails only for a hidden page, which needs no focus.
    let _ = target.focus_with_options(&options);
}

fn find(selector: &str) -> Option<HtmlElement> {
    browser::document().query_selector(selector).ok()??.dyn_into().ok()
}

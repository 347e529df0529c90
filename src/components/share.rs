//! The link to the game and the result of a match, with buttons that copy and share them.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::button::button;
use super::element::{element, text_in};
use super::qr_code::qr_code;
use super::room::{door_switch, notice};
use crate::text::words;
use crate::view_model::display_link;

/// The id of the text field that holds what is copied.
pub(crate) const LINK_FIELD: &str = "link";

/// The id of the text field with the link of a challenge, which may be on a page with the other one.
pub(crate) const CHALLENGE_FIELD: &str = "challenge";

/// A link that the player can pass on, and what can be done with it.
#[derive(Clone, Debug)]
pub struct SharedLink {
    /// The link itself.
    pub url: String,
    /// Whether the link works on this machine only.
    pub local: bool,
    /// Called when the player wants the field of this component in the clipboard.
    pub on_copy: Callback<MouseEvent>,
    /// Called when the player wants to share the link, with the text before it, which may be empty.
    /// `None` where the system has no share sheet.
    pub on_share: Option<Callback<String>>,
}

/// The ways to invite: the link as a QR code and as text, with buttons that copy and share it or show the game on a
/// big screen, and the host's choice about the code.
pub(crate) fn invitation(link: &SharedLink, is_closed: bool) -> Html {
    let SharedLink { url, local, .. } = link;
    let sentence = match is_closed {
        true => words().door_is_closed(),
        false if *local => words().local_hint(),
        false => words().share_sentence(),
    };
    html! {
        <>
            { (!local).then(|| qr_code(url)) }
            <p class="hint">{ sentence }</p>
            { field(LINK_FIELD, words().link_to_this_game(), url.clone()) }
            { buttons(words().copy_link(), String::new(), link, big_screen(url)) }
            { door_switch() }
            { notice() }
        </>
    }
}

/// The game on a big screen, in a window of its own. That window gets no copy of this tab's identity, because it
/// has no opener. Its address has the page's own origin, not that of the link: at `localhost` the screen can be kept
/// on, and the chosen language is known.
fn big_screen(url: &str) -> Html {
    let href = display_link(url.trim_start_matches(|letter| letter != '#'));
    html! {
        <a class="button tv-link" {href} target="_blank" rel="noopener">{ words().show_on_tv() }</a>
    }
}

/// The result of a match as a text with the link after it, and the same buttons.
pub(crate) fn share_result(result: String, link: &SharedLink) -> Html {
    let field = field(LINK_FIELD, words().result_to_share(), format!("{result} {}", link.url));
    let buttons = buttons(words().copy_result(), result, link, Html::default());
    element("section", "entries", vec![field, buttons])
}

/// The link of a challenge, with the same buttons.
pub(crate) fn share_challenge(link: &SharedLink) -> Html {
    let content = vec![
        text_in("h3", "", words().challenge()),
        text_in("p", "hint", words().challenge_sentence()),
        field(CHALLENGE_FIELD, words().challenge_link(), link.url.clone()),
        buttons(words().copy_link(), words().challenge_text().into(), link, Html::default()),
    ];
    element("section", "entries", content)
}

fn field(id: &'static str, label: &'static str, text: String) -> Html {
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <input {id} type="text" readonly=true value={text} {onfocus}
            aria-label={label} />
    }
}

/// The buttons that copy a field, and that share the link after a text. `more` stands beside them.
fn buttons(copy: &'static str, text: String, link: &SharedLink, more: Html) -> Html {
    let SharedLink { on_copy, on_share, .. } = link;
    let share =
        on_share.as_ref().map(|it| button("", words().send(), it.reform(move |_| text.clone())));
    element("div", "row", vec![button("", copy, on_copy.clone()), share.unwrap_or_default(), more])
}

//! The link to the game and the result of a match, with buttons that copy and share them.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::button::button;
use super::element::{element, text_in};
use super::qr_code::qr_code;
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

/// The link as a QR code and as text, with a sentence about it and buttons that copy and share it, or show the game
/// on a big screen. `is_primary` says whether to share it is the next thing to do.
pub(crate) fn share(link: &SharedLink, sentence: &'static str, is_primary: bool) -> Html {
    let SharedLink { url, local, .. } = link;
    let code = (!local).then(|| qr_code(url));
    let hint = local.then(|| text_in("p", "hint", words().local_hint()));
    let content = vec![
        code.unwrap_or_default(),
        text_in("p", "", sentence),
        buttons(words().copy_link(), String::new(), link, is_primary, big_screen(url)),
        field(LINK_FIELD, words().link_to_this_game(), url.clone()),
        hint.unwrap_or_default(),
    ];
    element("section", "share", content)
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
    let buttons = buttons(words().copy_result(), result, link, false, Html::default());
    element("section", "", vec![field, buttons])
}

/// A button that shows the link of a challenge, with the same buttons.
pub(crate) fn share_challenge(link: &SharedLink) -> Html {
    let content = vec![
        text_in("summary", "button", words().challenge()),
        text_in("p", "", words().challenge_sentence()),
        field(CHALLENGE_FIELD, words().challenge_link(), link.url.clone()),
        buttons(words().copy_link(), words().challenge_text().into(), link, false, Html::default()),
    ];
    element("details", "challenge", content)
}

fn field(id: &'static str, label: &'static str, text: String) -> Html {
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <input {id} type="text" readonly=true value={text} {onfocus}
            aria-label={label} />
    }
}

/// The buttons that share a text. If it is the next thing to do, the system's share sheet is the
/// primary one, or the copy where there is no sheet. `more` stands beside them.
fn buttons(
    copy: &'static str,
    text: String,
    link: &SharedLink,
    is_primary: bool,
    more: Html,
) -> Html {
    let SharedLink { on_copy, on_share, .. } = link;
    let class = |is_first| if is_primary && is_first { "primary" } else { "" };
    let share = on_share.as_ref().map(|on_share| {
        button(class(true), words().share_link(), on_share.reform(move |_| text.clone()))
    });
    let copy = button(class(share.is_none()), copy, on_copy.clone());
    element("div", "row", vec![copy, share.unwrap_or_default(), more])
}

//! Links to pass on: the invitation to a game, and a challenge.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::{QrCode, use_words};
use crate::text::{self, Words};
use crate::view_model::{Reach, display_link};

/// The id of the text field with the link to the game.
pub(crate) const LINK_FIELD: &str = "link";

/// The id of the text field with a challenge's link. One page may have both fields.
pub(crate) const CHALLENGE_FIELD: &str = "challenge";

/// A link that the player can pass on, and what can be done with it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SharedLink {
    /// The link itself.
    pub(crate) url: String,
    /// Whether the link works on this machine only.
    pub(crate) local: bool,
    /// Called when the player wants to copy the link's field to the clipboard.
    pub(crate) on_copy: Callback<MouseEvent>,
    /// Called when the player wants to share the link. The argument is the text before the link, and may be empty.
    /// `None` where the system has no share sheet.
    pub(crate) on_share: Option<Callback<String>>,
}

impl SharedLink {
    /// A few words on where the link works, unless it is public.
    pub(crate) fn reach(&self, words: &Words) -> Option<&'static str> {
        if self.local {
            Some(words.this_computer_only())
        } else if Reach::of(&self.url) == Reach::Network {
            Some(words.same_network_only())
        } else {
            None
        }
    }

    /// The address of the game's site as people type it: without scheme, fragment or trailing slash.
    pub(crate) fn site(&self) -> &str {
        let address = self.url.split('#').next().unwrap_or_default();
        address.split_once("//").map_or(address, |(_, rest)| rest).trim_end_matches('/')
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct InvitationProps {
    pub(crate) link: SharedLink,
    /// Whether the host lets nobody new in.
    pub(crate) is_closed: bool,
    /// The message about the outcome of the last copy.
    #[prop_or_default]
    pub(crate) notice: Option<String>,
}

/// The ways to invite: the link as a QR code, and buttons that copy and share it or show the game on a big screen.
#[component]
pub(crate) fn Invitation(InvitationProps { link, is_closed, notice }: &InvitationProps) -> Html {
    let words = use_words();
    let reach = link.reach(words);
    let sentence = match is_closed {
        true => words.door_is_closed().into(),
        false if link.local => words.local_hint().into(),
        false if reach.is_some() => text::fill(words.share_in_network(), &[link.site()]),
        false => text::fill(words.share_sentence(), &[link.site()]),
    };
    // The big screen's window has no opener, so it gets no copy of this tab's identity. It opens at the page's origin
    // rather than the link's, because at `localhost` the wake lock works and the chosen language is stored.
    let big_screen = display_link(link.url.trim_start_matches(|letter| letter != '#'));
    html! {
        <section class="invitation">
            if !link.local {
                <QrCode url={link.url.clone()} />
            }
            <p class="hint">{ sentence }</p>
            <LinkButtons id={LINK_FIELD} label={words.link_to_this_game()} link={link.clone()} notice={notice.clone()}>
                <a class="button tv-link" href={big_screen} target="_blank" rel="noopener">{ words.show_on_tv() }</a>
            </LinkButtons>
            <p class="hint reach">{ reach }</p>
        </section>
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct LinkButtonsProps {
    /// The id of the field that holds the link.
    pub(crate) id: &'static str,
    /// The accessible name of that field.
    pub(crate) label: &'static str,
    pub(crate) link: SharedLink,
    /// The text that is shared before the link.
    #[prop_or_default]
    pub(crate) message: Option<&'static str>,
    /// The message about the outcome of the last copy.
    pub(crate) notice: Option<String>,
    /// Further buttons.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// Buttons that copy a link and share it. A phone shows the field with the link only while the field has the focus, as
/// when the browser refuses to copy.
#[component]
pub(crate) fn LinkButtons(props: &LinkButtonsProps) -> Html {
    let words = use_words();
    let &LinkButtonsProps { id, label, ref link, message, ref notice, ref children } = props;
    let onfocus = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <>
            <div class="row">
                <button onclick={&link.on_copy}>{ words.copy_link() }</button>
                if let Some(on_share) = &link.on_share {
                    <button onclick={on_share.reform(move |_| message.unwrap_or_default().into())}>
                        { words.send() }
                    </button>
                }
                { children.clone() }
            </div>
            <input {id} class="address" type="text" readonly=true value={link.url.clone()} {onfocus} aria-label={label} />
            <p class="notice" aria-live="polite" aria-atomic="true">{ notice.clone() }</p>
        </>
    }
}

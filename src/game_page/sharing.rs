//! Components that show, copy and share the URL of an invitation or a challenge.

use seesaw_protocol::invitation;
use yew::prelude::*;

use super::last_copy::LastCopy;
use crate::browser::{address, clipboard, share_sheet};
use crate::components::{
    CHALLENGE_FIELD, Invitation, LINK_FIELD, LinkButtons, SharedLink, Sheet, use_words,
};
use crate::view_model::Reach;

#[derive(PartialEq, Properties)]
pub(super) struct InviteProps {
    pub(super) invitation: invitation::Invitation,
    /// The origin at which other machines reach the page, if it differs from the page's own origin.
    pub(super) shareable_origin: Option<AttrValue>,
    /// Whether the host lets nobody new in.
    pub(super) is_closed: bool,
}

/// The ways to invite somebody to the game.
#[component]
pub(super) fn Invite(props: &InviteProps) -> Html {
    let (link, notice) =
        use_sharing(LINK_FIELD, game_link(props.invitation, props.shareable_origin.as_deref()));
    html! { <Invitation {link} is_closed={props.is_closed} {notice} /> }
}

#[derive(PartialEq, Properties)]
pub(super) struct ChallengeProps {
    pub(super) url: AttrValue,
    /// Says which round the link holds.
    pub(super) sentence: AttrValue,
}

/// The sheet with the link of a challenge.
#[component]
pub(super) fn Challenge(ChallengeProps { url, sentence }: &ChallengeProps) -> Html {
    let words = use_words();
    let (link, notice) = use_sharing(CHALLENGE_FIELD, link_to(url.to_string()));
    html! {
        <Sheet name={words.challenge()} button_class="quiet">
            <p class="hint">{ sentence }</p>
            <p class="hint">{ link.reach(words) }</p>
            <LinkButtons id={CHALLENGE_FIELD} label={words.challenge_link()} {link}
                message={words.challenge_text()} {notice} />
        </Sheet>
    }
}

/// The link to a game, for a page that only shows it.
pub(super) fn game_link(
    invitation: invitation::Invitation,
    shareable_origin: Option<&str>,
) -> SharedLink {
    link_to(address::link_to(invitation, shareable_origin))
}

/// A link without callbacks for copying and sharing, which [`use_sharing`] adds.
fn link_to(url: String) -> SharedLink {
    let local = Reach::of(&url) == Reach::Computer;
    SharedLink { url, local, on_copy: Callback::noop(), on_share: None }
}

/// Adds two callbacks to a link: to copy the field with the id `field_id`, and to open the system's share sheet if
/// available. Returns the link, and the message about its last copy.
#[hook]
fn use_sharing(field_id: &'static str, link: SharedLink) -> (SharedLink, Option<String>) {
    let words = use_words();
    let last_copy = use_state(|| None::<(String, LastCopy)>);
    let last_of_link = match &*last_copy {
        Some((url, copy)) if *url == link.url => Some(*copy),
        // Nothing was copied, or the link has been replaced since.
        _ => None,
    };
    let notice = last_of_link.map(|copy| copy.notice(words, words.link_copied()));

    let url = link.url.clone();
    let count = last_of_link.map_or(1, |copy| copy.count + 1);
    let on_copy = Callback::from(move |_| {
        let last_copy = last_copy.clone();
        let url = url.clone();
        clipboard::copy_field(field_id, move |outcome| {
            last_copy.set(Some((url, LastCopy { outcome, count })));
        });
    });

    let url = link.url.clone();
    let on_share = share_sheet::is_available()
        .then(|| Callback::from(move |text: String| share_sheet::open(words.title(), &text, &url)));
    (SharedLink { on_copy, on_share, ..link }, notice)
}

//! The calm wait for a host who is not there yet. A host's phone often still shows the messenger when the first friend
//! opens the invitation.

use yew::prelude::*;

use crate::browser::wake_lock::AlwaysAwake;
use crate::pages;

/// How long the wait is calm, in milliseconds. After that the page says that the link may be wrong or the game over.
pub(super) const PATIENCE_MS: u32 = 60_000;

/// The properties of [`AwaitingHost`].
#[derive(PartialEq, Properties)]
pub(super) struct AwaitingHostProps {
    /// The person gives up.
    pub(super) on_leave: Callback<()>,
}

/// The page of that wait. It keeps the screen on, because a phone that sleeps can't join.
#[component]
pub(super) fn AwaitingHost(AwaitingHostProps { on_leave }: &AwaitingHostProps) -> Html {
    use_state(AlwaysAwake::new);
    pages::awaiting_host(on_leave.reform(|_| ()))
}

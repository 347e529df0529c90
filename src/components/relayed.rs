//! The tag of a player whose messages pass the server's relay.

use std::rc::Rc;

use protocol::id::PlayerId;
use yew::prelude::*;

use crate::text::words;

/// The players who are relayed.
type Relayed = Rc<[PlayerId]>;

#[derive(PartialEq, Properties)]
struct Props {
    player: PlayerId,
    label: &'static str,
}

/// A page in which these players get the tag.
pub(crate) fn with_relayed(players: &[PlayerId], page: Html) -> Html {
    html! {
        <ContextProvider<Relayed> context={Relayed::from(players)}>{ page }</ContextProvider<Relayed>>
    }
}

/// The tag, if the player is relayed.
pub(crate) fn relay_tag(player: PlayerId) -> Html {
    html! { <RelayTag {player} label={words().via_server()} /> }
}

#[function_component]
fn RelayTag(Props { player, label }: &Props) -> Html {
    let is_relayed = use_context::<Relayed>().is_some_and(|relayed| relayed.contains(player));
    html! {
        if is_relayed {
            <span class="tag" data-relayed="" title={words().via_server_hint()}>{ *label }</span>
        }
    }
}

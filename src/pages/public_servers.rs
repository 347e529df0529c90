//! The page that offers public servers, on a site that has only the game's files.

use yew::prelude::*;

use crate::components::{Frame, PlainSeesaw, use_words};
use crate::view_model::{DUEL_LINK, PRACTICE_LINK, Page, PublicServers, SERVE_COMMAND};

#[derive(PartialEq, Properties)]
pub(crate) struct PublicServersOfferProps {
    pub(crate) servers: PublicServers,
    /// A display is read from across the room, and nobody plays at it.
    pub(crate) is_display: bool,
    /// Whether to show the [`ServeCommand`].
    pub(crate) is_local: bool,
    pub(crate) on_accept: Callback<()>,
}

/// Says whose the servers are, what they see and what they can't do, and lets the player accept them.
#[component]
pub(crate) fn PublicServersOffer(props: &PublicServersOfferProps) -> Html {
    let words = use_words();
    let facts: &[&str] = match props.servers {
        PublicServers::PeerJs => &[words.peerjs_sees(), words.relay_is_up_to_site()],
        PublicServers::PeerJsAndCloudflare => {
            &[words.peerjs_sees(), words.cloudflare_sees(), words.public_lacks_relay()]
        }
    };
    let on_accept = props.on_accept.clone();
    let onclick = move |click: MouseEvent| {
        // This page appears right after a click. The second half of a double click must not accept what nobody has read.
        let is_repeated = click.detail() > 1;
        if !is_repeated {
            on_accept.emit(());
        }
    };
    html! {
        <Frame page={Page::Failure}>
            <div class={classes!("public-servers", props.is_display.then_some("on-tv"))}>
                <PlainSeesaw />
                <div class="problem" role="alert">
                    <h1 id="heading">{ words.no_server().heading }</h1>
                    <p>{ words.public_servers_can_help() }</p>
                    <ul>{ for facts.iter().map(|&fact| html! { <li>{ fact }</li> }) }</ul>
                </div>
                <div class="remedies">
                    <button {onclick}>{ words.use_public_servers() }</button>
                    if !props.is_display {
                        <a class="button" href={PRACTICE_LINK}>{ words.practise() }</a>
                        <a class="button" href={DUEL_LINK}>{ words.two_players() }</a>
                    }
                </div>
                if props.is_local {
                    <ServeCommand />
                }
            </div>
        </Frame>
    }
}

/// The command that serves the game with its own server, for somebody who has built the game.
#[component]
pub(crate) fn ServeCommand() -> Html {
    let words = use_words();
    // Each argument is an element, because a browser would break a line between the hyphens of `--`.
    let argument = |text: &'static str| html! { <><span>{ text }</span>{ " " }</> };
    html! {
        <p class="hint serve-command">
            { words.serve_it_yourself() }{ " " }
            <code>{ for SERVE_COMMAND.split(' ').map(argument) }</code>
        </p>
    }
}

//! A counter that is shared by everybody who opens the page's address.

use seesaw_yew::crdt::PnCounter;
use seesaw_yew::{Member, Replica, Room};
use seesaw_yew::{use_connection, use_members, use_room, use_selector};
use yew::prelude::*;

/// The shared state. Each page counts in an entry of its own, and the value is their sum.
type Count = PnCounter<Replica>;

#[component]
fn Counter() -> Html {
    let room = use_room::<Count>();
    let value = use_selector(|counter: &Count| counter.value());
    let up = room.callback(|counter, me| counter.increment_delta(me, 1));
    let down = room.callback(|counter, me| counter.decrement_delta(me, 1));
    html! {
        <p class="counter">
            <button onclick={down}>{ "−" }</button>
            <output>{ value }</output>
            <button onclick={up}>{ "+" }</button>
        </p>
    }
}

#[component]
fn Members() -> Html {
    let members = use_members();
    let connection = use_connection();
    let row = |member: &Member| {
        let you = member.is_me.then_some(" (you)");
        let host = member.is_host.then_some(" (host)");
        html! { <li>{ &member.name }{ you }{ host }</li> }
    };
    html! {
        <>
            <p role="status">{ format!("Status: {connection}.") }</p>
            <ul>{ for members.iter().map(row) }</ul>
        </>
    }
}

#[component]
fn App() -> Html {
    html! {
        <Room<Count> application="shared-counter">
            <h1>{ "Shared counter" }</h1>
            <p>{ "Send this page's address to a friend, and count together." }</p>
            <Counter />
            <Members />
        </Room<Count>>
    }
}

fn main() {
    // Shows in the browser's console why the room connects, relays or changes its host.
    console_log::init().expect("no other logger is installed");
    yew::Renderer::<App>::new().render();
}

//! The menu's entries during a game: the invitation, the host's controls over other players, the player's own choices,
//! and last the buttons to end or leave.

use std::rc::Rc;

use game::{Control, Phase, PlayerSnapshot, Snapshot};
use seesaw_protocol::profile::{Participation, Profile};
use yew::prelude::*;

use super::parts::{end_match, profile};
use crate::components::icon;
use crate::components::{GameCode, NameForm, Sheet, Switch, WhoMayJoin, group, use_words};
use crate::text::{self, Words};
use crate::view_model::{self, Page, taken_colours};

#[derive(PartialEq, Properties)]
pub(crate) struct GameMenuProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The ways to invite a latecomer. The lobby has them on its page.
    #[prop_or_default]
    pub(crate) invitation: Html,
    /// The switch for the reactions of others.
    pub(crate) reaction_switch: Html,
    /// The entries that every menu has.
    #[prop_or_default]
    pub(crate) children: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The entries of a game with people. A round has none that concern single players.
#[component]
pub(crate) fn GameMenu(props: &GameMenuProps) -> Html {
    let words = use_words();
    let GameMenuProps { snapshot, invitation, reaction_switch, children, on_control } = props;
    let page = Page::of(snapshot).section();
    let is_host = snapshot.is_host();
    // If all others have left, the result page already shows this button beside that message.
    let can_end = is_host
        && (page == Page::Playing || matches!(snapshot.phase, Phase::Result { last: false, .. }))
        && view_model::lack(snapshot).is_none();
    let others = snapshot.players.iter().filter(|it| it.id != snapshot.me && !it.is_removed);
    let can_manage = is_host && page != Page::Playing && others.clone().next().is_some();
    let managed = can_manage.then(|| {
        let sheets = others.map(|player| manage(words, snapshot, player, on_control));
        group(words.players(), html! { <div class="managed">{ for sheets }</div> })
    });
    let editable_profile = if page == Page::Playing { None } else { profile(snapshot) };
    let own = editable_profile.map(|profile| {
        let entries = html! {
            <div class="preferences">
                // "Play again" skips the lobby.
                if matches!(page, Page::Lobby | Page::Podium) {
                    <Sheet name={words.change_profile()}>
                        // If the player had to take another colour, the form starts again.
                        <NameForm key={u8::from(profile.colour)} suggestion={profile.clone()} label={words.save()}
                            taken={taken_colours(snapshot)} on_submit={on_control.reform(Control::Profile)} />
                    </Sheet>
                }
                { watch_instead(words, profile, on_control) }
                { reaction_switch.clone() }
            </div>
        };
        group(words.about_you(), entries)
    });
    html! {
        <>
            // The lobby has the invitation on its page, and the choice of who may join among its settings.
            if page != Page::Lobby {
                { group(words.invite_friends(), html! { <><GameCode />{ invitation.clone() }</> }) }
                if is_host {
                    <WhoMayJoin {snapshot} {on_control} />
                }
            }
            { managed.unwrap_or_default() }
            { own.unwrap_or_default() }
            { children.clone() }
            <form class="exits" method="dialog">
                if can_end { { end_match(words, on_control) } }
                <button class="alarm" onclick={on_control.reform(|_| Control::Leave)}>{ words.leave() }</button>
            </form>
        </>
    }
}

fn watch_instead(words: &Words, profile: Profile, on_control: &Callback<Control>) -> Html {
    let is_on = profile.participation == Participation::Spectator;
    let on_change = on_control.reform(move |watches| {
        let participation = if watches { Participation::Spectator } else { Participation::Player };
        Control::Profile(Profile { participation, ..profile.clone() })
    });
    html! { <Switch label={words.watch_instead()} icon={icon::EYE} {is_on} {on_change} /> }
}

/// The sheet in which the host removes a player or, between two matches, hands over to that player.
fn manage(
    words: &Words,
    snapshot: &Snapshot,
    player: &PlayerSnapshot,
    on_control: &Callback<Control>,
) -> Html {
    let id = player.id;
    let on_remove = on_control.reform(move |_| Control::Remove(id));
    let on_remove_and_replace = on_control.reform(move |_| Control::RemoveAndReplaceInvitation(id));
    let is_in_match = matches!(snapshot.phase, Phase::Result { .. });
    html! {
        // The key keeps an open sheet from becoming another player's.
        <div key={id.to_bits()}>
            <Sheet name={text::fill(words.manage(), &[&text::name(words, snapshot, player)])}>
                <form class="entries" method="dialog">
                    if player.connected && !is_in_match {
                        <button onclick={on_control.reform(move |_| Control::HandOver(id))}>{ words.make_host() }</button>
                    }
                    <button class="alarm" onclick={on_remove}>{ words.remove_now() }</button>
                    <p class="hint">{ words.removal_hint() }</p>
                    // In a match, the question that follows on "Remove" has this choice.
                    if !is_in_match {
                        <button class="alarm" onclick={on_remove_and_replace}>{ words.remove_and_replace() }</button>
                    }
                </form>
            </Sheet>
        </div>
    }
}

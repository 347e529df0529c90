//! What the menu has in a game: the invitation, the player's own choices, the host's say over the others, and the ways
//! out.

use std::rc::Rc;

use game::{Control, Phase, PlayerSnapshot, Snapshot};
use protocol::delta::{Participation, Profile};
use yew::prelude::*;

use super::parts::{end_match, profile};
use crate::components::{NameForm, Opener, control_button, control_check, join_code, sheet};
use crate::text::{self, words};
use crate::view_model::{self, Page, taken_colours};

/// The properties of [`GameMenu`].
#[derive(PartialEq, Properties)]
pub(crate) struct GameMenuProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The ways to invite a latecomer. The lobby has them on its page.
    #[prop_or_default]
    pub(crate) invitation: Html,
    /// The switch for the reactions of others.
    pub(crate) reaction_switch: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The entries of a game with people. A round has only the invitation and the way out.
#[component]
pub(crate) fn GameMenu(props: &GameMenuProps) -> Html {
    let GameMenuProps { snapshot, invitation, reaction_switch, on_control } = props;
    let page = Page::of(snapshot).heading_of();
    let (is_host, closed) = (snapshot.is_host(), snapshot.door_closed);
    // A player whom all have left has this button beside the words that say so.
    let can_end = is_host
        && matches!(snapshot.phase, Phase::Result { last: false, .. })
        && !view_model::all_left(snapshot);
    let others = snapshot.players.iter().filter(|it| it.id != snapshot.me);
    html! {
        <div class="entries">
            if page != Page::Lobby {
                { join_code() }
                { invitation.clone() }
                if is_host {
                    { control_check(words().close_door(), closed, Control::CloseDoor(!closed), on_control) }
                }
            }
            if let Some(profile) = profile(snapshot) {
                if page == Page::Lobby {
                    { change_profile(snapshot, &profile, on_control) }
                }
                if page != Page::Playing {
                    { watch_instead(profile, on_control) }
                    { reaction_switch.clone() }
                }
            }
            if is_host && page == Page::Lobby {
                <div class="managed">{ for others.map(|player| manage(snapshot, player, on_control)) }</div>
            }
            if can_end { { end_match(on_control) } }
            { control_button("alarm", words().leave(), Control::Leave, on_control) }
        </div>
    }
}

fn change_profile(snapshot: &Snapshot, profile: &Profile, on_control: &Callback<Control>) -> Html {
    // If the player had to take another colour, the form starts again.
    let form = html! {
        <NameForm key={u8::from(profile.colour)} suggestion={profile.clone()} taken={taken_colours(snapshot)}
            label={words().save()} on_submit={on_control.reform(Control::Profile)} />
    };
    sheet("", Opener::Text(""), words().change_profile(), form)
}

fn watch_instead(profile: Profile, on_control: &Callback<Control>) -> Html {
    let watches = profile.participation == Participation::Spectator;
    let participation = if watches { Participation::Player } else { Participation::Spectator };
    let control = Control::Profile(Profile { participation, ..profile });
    control_check(words().watch_instead(), watches, control, on_control)
}

/// The sheet in which the host hands over to a player, or removes it.
fn manage(snapshot: &Snapshot, player: &PlayerSnapshot, on_control: &Callback<Control>) -> Html {
    let answers = html! {
        <form class="entries" method="dialog">
            { control_button("", words().make_host(), Control::HandOver(player.id), on_control) }
            { control_button("alarm", words().remove_now(), Control::Remove(player.id), on_control) }
            <p class="hint">{ words().removal_hint() }</p>
        </form>
    };
    let name = text::fill(words().manage(), &[&text::name(snapshot, player)]);
    // The key keeps an open sheet from becoming another player's.
    html! { <div key={player.id.to_bits()}>{ sheet("", Opener::Text(""), name, answers) }</div> }
}

//! What the menu has in a game: the player's own choices, the host's say over the others, and the ways out.

use game::{Control, Phase, PlayerSnapshot, Snapshot};
use protocol::delta::{Participation, Profile};
use yew::prelude::*;

use super::parts::{end_match, profile};
use crate::components::{NameForm, Opener, button, control_button, control_check, sheet};
use crate::text::{self, words};
use crate::view_model::{self, Page, taken_colours};

/// The entries of a game with people, among them the switch for `reactions`. A round has only the way out.
pub fn game_menu(snapshot: &Snapshot, reactions: Html, on_control: &Callback<Control>) -> Html {
    let page = Page::of(snapshot).heading_of();
    let profile = profile(snapshot).filter(|_| page != Page::Playing);
    // A player whom all have left has this button beside the words that say so.
    let can_end = snapshot.is_host()
        && matches!(snapshot.phase, Phase::Result { last: false, .. })
        && !view_model::all_left(snapshot);
    let others = snapshot.players.iter().filter(|it| it.id != snapshot.me);
    let others = others.filter(|_| snapshot.is_host() && page == Page::Lobby);
    html! {
        <div class="entries">
            if let Some(profile) = profile {
                if page == Page::Lobby {
                    { change_profile(snapshot, &profile, on_control) }
                }
                { watch_instead(profile, on_control) }
                { reactions }
            }
            <div class="managed">{ for others.map(|player| manage(snapshot, player, on_control)) }</div>
            if can_end { { end_match(on_control) } }
            { control_button("alarm", words().leave(), Control::Leave, on_control) }
        </div>
    }
}

/// The entries of a practice: start a game with people, or leave.
pub(crate) fn practice_menu(
    on_start: Callback<MouseEvent>,
    on_leave: Callback<MouseEvent>,
) -> Html {
    html! {
        <div class="entries">
            { button("", words().start_a_real_game(), on_start) }
            { button("alarm", words().leave(), on_leave) }
        </div>
    }
}

fn change_profile(snapshot: &Snapshot, profile: &Profile, on_control: &Callback<Control>) -> Html {
    // If the player had to take another colour, the form starts again.
    let form = html! {
        <NameForm key={u8::from(profile.colour)} suggestion={profile.clone()} taken={taken_colours(snapshot)}
            button={("primary", words().save())} on_submit={on_control.reform(Control::Profile)} />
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

//! The page on which players gather before a match. Its buttons and paddles keep their places whoever comes or goes.

use std::rc::Rc;

use game::team::Team;
use game::{Control, GameProfile, Snapshot, StartGate};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, profile, rest, trouble};
use crate::components::icon;
use crate::components::{
    Crowd, EarlyEnd, Frame, GameCode, Paddles, ReactionSheet, SettingsForm, Sheet, WhoMayJoin,
    keycaps, party_card, show_sheet, use_keys, use_words,
};
use crate::text::{self, Keys, Words};
use crate::view_model::{self, Balance, Page, Press};

/// From this number of players on, the host is offered Party with one tap.
const PARTY_FROM: usize = 3;

#[derive(PartialEq, Properties)]
pub(crate) struct LobbyProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The ways to invite others.
    pub(crate) invitation: Html,
    /// The offer to turn the sounds on.
    pub(crate) sound_offer: Option<Html>,
    /// The switch for the reactions of others.
    pub(crate) reaction_switch: Html,
    pub(crate) on_control: Callback<Control>,
    pub(crate) on_press: Callback<Press>,
    /// A host who is alone wants to play against bots meanwhile.
    #[prop_or_default]
    pub(crate) on_bots: Callback<MouseEvent>,
}

/// The invitation, the players, the rules, the start of the match, and paddles to warm up.
#[component]
pub(crate) fn Lobby(props: &LobbyProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let LobbyProps { snapshot, on_control, .. } = props;
    let is_alone = snapshot.start == StartGate::Alone;
    let is_player = view_model::waited_for(snapshot).any(|player| player.id == snapshot.me);
    let is_inviting = is_alone && is_player;
    // The main button then opens the invitation, and one button for that is enough.
    let button_class = is_inviting.then_some("replaced");
    let dialog = use_node_ref();
    let invite = use_callback(dialog.clone(), |_, dialog| show_sheet(dialog));
    let start =
        text::without_host(words, words.start_without(), snapshot).unwrap_or(words.start().into());
    let next = (!is_alone).then(|| (AttrValue::from(start), Control::Start));
    html! {
        <Frame page={Page::Lobby} described_by="heading-note">
            <div class="said">
                <h1 id="heading">{ words.lobby() }</h1>
                <p id="heading-note">
                    if props.sound_offer.is_some() {
                        { words.sounds_mark_rounds() }{ " " }
                    }
                    { words.use_focus_mode() }
                </p>
            </div>
            <div class="bar" data-alone={is_alone.then_some("")}>
                <GameCode />
                <Sheet name={words.invite()} class="unfolds invite" {button_class} {dialog}>
                    // The open sheet covers the players.
                    <p class="joined" aria-live="polite" aria-atomic="true">{ text::who_has_joined(words, snapshot) }</p>
                    <GameCode />
                    { props.invitation.clone() }
                </Sheet>
                { props.sound_offer.clone().unwrap_or_default() }
            </div>
            { trouble(words, snapshot) }
            <EarlyEnd />
            <Crowd {snapshot} />
            <div class="actions">
                <p class="hint">{ text::matches_won(words, snapshot) }</p>
                <Waiting {snapshot} />
                if offers_party(snapshot) {
                    { rules_sentence(words, snapshot) }
                }
                <div class="rules-row">
                    { rules(words, snapshot, on_control) }
                    { team(words, snapshot, on_control).unwrap_or_default() }
                    if snapshot.players.len() > 1 {
                        <ReactionSheet switch={props.reaction_switch.clone()} {on_control} />
                    }
                </div>
                if is_inviting {
                    <div class="alone">
                        <button onclick={&props.on_bots}>{ words.bots_meanwhile() }</button>
                        <button class="primary" aria-haspopup="dialog" onclick={invite}>{ words.invite_friends() }</button>
                    </div>
                } else {
                    <MainAction {snapshot} {next} {on_control} />
                }
            </div>
            { warm_up(words, keys, snapshot, &props.on_press) }
        </Frame>
    }
}

/// The paddles, which move this player's character in the crowd. Nothing counts here.
fn warm_up(words: &Words, keys: Keys, snapshot: &Snapshot, on_press: &Callback<Press>) -> Html {
    let Some(me) = snapshot.player(snapshot.me) else { return Html::default() };
    let hint = match Balance::of_warm_up(me.warm_up).counts {
        None => keys.choose(words.warm_up()).into(),
        Some([left, right]) => {
            text::fill_in(words.score_is_smaller(), &[], &[left, right, left.min(right)])
        }
    };
    html! {
        <section class="warm-up">
            // After a match that was ended in a round, the rest stands in place of the hint.
            <div class="instruction"><p class="hint">{ keycaps(&hint) }</p>{ rest(words) }</div>
            <Paddles {on_press} />
        </section>
    }
}

/// Whether the card of the Party rules takes the place of the sentence about the rules, which then stands above it.
fn offers_party(snapshot: &Snapshot) -> bool {
    snapshot.is_host() && view_model::waited_for(snapshot).count() >= PARTY_FROM
}

fn rules_sentence(words: &Words, snapshot: &Snapshot) -> Html {
    html! { <p class="hint" aria-live="polite" aria-atomic="true">{ text::settings(words, snapshot.settings) }</p> }
}

/// A sentence about the rules, and for the host the ways to change them.
fn rules(words: &Words, snapshot: &Rc<Snapshot>, on_control: &Callback<Control>) -> Html {
    let settings = snapshot.settings;
    let sentence = rules_sentence(words, snapshot);
    if !snapshot.is_host() {
        return sentence;
    }
    let on_change = &on_control.reform(Control::Settings);
    html! {
        <>
            if offers_party(snapshot) {
                { party_card(words, settings, on_change) }
            } else {
                { sentence }
            }
            <Sheet name={words.settings()} icon={icon::SLIDERS}>
                <SettingsForm {settings} {on_change}>
                    <WhoMayJoin {snapshot} {on_control} />
                </SettingsForm>
            </Sheet>
        </>
    }
}

/// The button that changes this player's team, or says why it can't; `None` in a match without teams.
fn team(words: &Words, snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    let team = snapshot.player(snapshot.me)?.team?;
    let teams = snapshot.teams?;
    let is_last_of_team =
        teams[team as usize].members == 1 && teams.iter().all(|it| it.members > 0);
    if is_last_of_team {
        return Some(html! {
            <Sheet name={words.change_team()} button_class="team"><p>{ words.team_needs_you() }</p></Sheet>
        });
    }
    let other = if team == Team::Left { Team::Right } else { Team::Left };
    let control = Control::Profile(profile(snapshot)?.with_team(Some(other)));
    let onclick = on_control.reform(move |_| control.clone());
    Some(html! { <button class="team" {onclick}>{ words.change_team() }</button> })
}

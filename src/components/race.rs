//! The race of a round: a lane for each of the best players, on which its character glides with its score.

use game::{PlayerSnapshot, Snapshot};
use protocol::delta::{Colour, Team};
use protocol::id::PlayerId;
use yew::prelude::*;

use super::movement::use_movement;
use super::seesaw::{Character, Rider, Seesaw};
use super::use_language;
use crate::text::{self, words};
use crate::view_model::{Balance, Mood, Motion, Race};

/// The progress, in thousandths, from which a call-out no longer fits ahead of its racer.
const NEAR_FINISH: u32 = 600;

#[derive(Clone, PartialEq, Properties)]
pub(super) struct RacetrackProps {
    /// One side for all players, or one for each team.
    sides: Vec<SideProps>,
}

impl RacetrackProps {
    pub(super) fn of(snapshot: &Snapshot, race: Race) -> Self {
        let teams = if snapshot.teams.is_some() { &Team::ALL.map(Some)[..] } else { &[None] };
        Self { sides: teams.iter().map(|&team| SideProps::of(snapshot, race, team)).collect() }
    }
}

/// The lanes; between teams, two sides with lanes of their own.
#[component]
pub(super) fn Racetrack(RacetrackProps { sides }: &RacetrackProps) -> Html {
    // Both sides have lanes of one height.
    let rows = sides.iter().map(|side| side.lanes.len() + usize::from(side.field.count > 0)).max();
    html! {
        <div class={if sides.len() > 1 { "race sides" } else { "race" }} style={rows.map(|it| format!("--lanes: {it}"))}>
            { for sides.iter().map(|side| html! { <Side ..side.clone() /> }) }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct SideProps {
    team: Option<TeamScore>,
    lanes: Vec<LaneProps>,
    field: FieldProps,
}

#[derive(Clone, Copy, PartialEq)]
struct TeamScore {
    team: Team,
    /// The score per head, in tenths.
    tenths: u64,
    leads: bool,
}

impl SideProps {
    fn of(snapshot: &Snapshot, race: Race, team: Option<Team>) -> Self {
        let late = snapshot.late_start().map(|late| late.players).unwrap_or_default();
        let runners = race.runners(snapshot).filter(|player| player.team == team);
        let lane = |it: &PlayerSnapshot| LaneProps::of(it, snapshot, race, late.contains(&it.id));
        let extra = |it: &PlayerSnapshot| ExtraProps {
            id: it.id,
            colour: it.colour,
            progress: race.progress(it),
        };
        let field = FieldProps {
            count: race.field(snapshot).filter(|player| player.team == team).count(),
            sample: race.field_sample(snapshot, team).into_iter().map(extra).collect(),
        };
        let team = team.zip(snapshot.teams).map(|(team, teams)| {
            let [own, other] = [teams[team as usize], teams[1 - team as usize]];
            TeamScore { team, tenths: own.per_head / 100_000, leads: own.won && !other.won }
        });
        Self { team, lanes: runners.map(lane).collect(), field }
    }
}

#[component]
fn Side(SideProps { team, lanes, field }: &SideProps) -> Html {
    use_language();
    let name = text::team(team.map(|it| it.team)).unwrap_or(words().scores());
    let list = html! {
        <ul class="scores" role="list" aria-label={name}>
            <>{ for lanes.iter().map(|lane| html! { <Lane key={lane.id.to_bits()} ..lane.clone() /> }) }</>
            if field.count > 0 {
                <Field ..field.clone() />
            }
        </ul>
    };
    let Some(TeamScore { team, tenths, leads }) = *team else { return list };
    html! {
        <section data-team={(team as usize).to_string()} data-leads={leads.then_some("")}>
            <h2>{ name }{ " " }<strong>{ text::decimal(tenths) }</strong></h2>
            { list }
        </section>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct LaneProps {
    id: PlayerId,
    name: AttrValue,
    typed_name: AttrValue,
    rider: Rider,
    balance: Balance,
    score: u64,
    /// The distance covered, in thousandths of the lane.
    progress: u32,
    /// The word that marks this player's own lane.
    you: Option<&'static str>,
    is_proved: bool,
    /// A call-out beside the racer, for example that the player takes the lead.
    call: Option<&'static str>,
}

impl LaneProps {
    fn of(player: &PlayerSnapshot, snapshot: &Snapshot, race: Race, waits: bool) -> Self {
        let call = match player.connected {
            false => Some(words().away()),
            true if waits => Some(words().waits()),
            true => {
                (race.new_leader(snapshot) == Some(player.id)).then(|| words().takes_the_lead())
            }
        };
        Self {
            id: player.id,
            name: text::name(snapshot, player).into(),
            typed_name: player.name.as_str().to_owned().into(),
            rider: Rider::of(player, race.mood(player, snapshot)),
            balance: Balance::of_player(player, snapshot),
            score: player.balanced,
            progress: race.progress(player),
            you: (player.id == snapshot.me).then(|| words().you()),
            is_proved: player.is_proved,
            call,
        }
    }
}

#[component]
fn Lane(props: &LaneProps) -> Html {
    let racer = use_movement(Motion::Glide, props.progress.cast_signed());
    let [left, right] = props.balance.counts.unwrap_or_default();
    let balance = Balance { counts: None, ..props.balance };
    html! {
        <li class="lane" data-colour={u8::from(props.rider.colour).to_string()} data-me={props.you.map(|_| "")}
            data-early={(!props.is_proved).then_some("")} data-player-name={&props.typed_name}>
            <span class="name">{ &props.name }</span>
            <span class="said">{ props.you }</span>
            <span class="counts said">{ format!("←\u{202f}{left} →\u{202f}{right}") }</span>
            <div class="track">
                <div class="course">
                    <div class="racer" ref={racer}>
                        <Seesaw {balance} rider={props.rider} is_small=true />
                        <strong class="balanced">{ props.score }</strong>
                        if let Some(call) = props.call {
                            <span class="call" data-behind={(props.progress >= NEAR_FINISH).then_some("")}>{ call }</span>
                        }
                    </div>
                </div>
            </div>
        </li>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct FieldProps {
    /// The number of players without a lane.
    count: usize,
    sample: Vec<ExtraProps>,
}

/// The shared lane of all players who have no lane of their own.
#[component]
fn Field(FieldProps { count, sample }: &FieldProps) -> Html {
    use_language();
    html! {
        <li class="lane field">
            <span class="name">{ text::fill_in(words().more_players(), &[], &[*count as u64]) }</span>
            <div class="track">
                <div class="course">
                    { for sample.iter().map(|&extra| html! { <Extra key={extra.id.to_bits()} ..extra /> }) }
                </div>
            </div>
        </li>
    }
}

#[derive(Clone, Copy, PartialEq, Properties)]
struct ExtraProps {
    id: PlayerId,
    colour: Colour,
    progress: u32,
}

/// A character in the field.
#[component]
fn Extra(&ExtraProps { colour, progress, .. }: &ExtraProps) -> Html {
    let racer = use_movement(Motion::Glide, progress.cast_signed());
    html! { <div class="racer" ref={racer}><Character {colour} mood={Mood::Calm} /></div> }
}

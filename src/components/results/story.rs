//! The story between two rounds, which phones and TVs tell alike: how the round went, what it means for the match, and
//! the standing.

use std::rc::Rc;

use game::team::Team;
use game::{Phase, Snapshot};
use yew::prelude::*;

use super::scorecard::scorecard;
use crate::components::round::twist::preview;
use crate::components::shared::keycaps::keycaps;
use crate::components::shared::mark::{character, characters_of_team};
use crate::components::shared::name::fitted_name;
use crate::components::shared::reactions::floating;
use crate::components::shared::room::Caveats;
use crate::components::use_words;
use crate::text::{self, Words};
use crate::view_model::{self, Mood, Row, Scorecard};

#[derive(PartialEq, Properties)]
pub(crate) struct RoundStoryProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// Something notable about the reader's round.
    #[prop_or_default]
    pub(crate) feat: Option<AttrValue>,
    /// Whether the line about the origin of the pot is left out.
    #[prop_or_default]
    pub(crate) omits_pot: bool,
    /// Warnings, which stand above the remark.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// The origin of the pot, one remark about the round, the outlook for the match, and the rule of a twisted round that
/// follows.
#[component]
pub(crate) fn RoundStory(
    RoundStoryProps { snapshot, feat, omits_pot, children }: &RoundStoryProps,
) -> Html {
    let words = use_words();
    // The rule of the next round matters more than the origin of the last pot.
    let next_rule = snapshot.next_rule();
    let pot_rule =
        if *omits_pot || next_rule.is_some() { None } else { text::pot_in_short(words, snapshot) };
    let note = text::round_note(words, snapshot).map(AttrValue::from).or_else(|| feat.clone());
    html! {
        <div class="verdict">
            if let Some(line) = pot_rule {
                <p class="pot-rule">{ keycaps(&line) }</p>
            }
            { children.clone() }
            <Caveats />
            <p class="note">{ note }</p>
            <p class="outlook">{ text::outlook(words, snapshot) }</p>
            <p class="hint">{ text::excluded_presses(words, snapshot) }</p>
            { next_rule.map(|rule| preview(words, rule)) }
        </div>
    }
}

/// The ranking on a result page: the players or teams in the match so far. After the last round it shows scores and no
/// points, because the podium follows.
pub(crate) fn standing(words: &Words, snapshot: &Snapshot, card: Scorecard<'_>) -> Html {
    if !card.is_empty() {
        return scorecard(words, snapshot, card);
    }
    let goes_on = snapshot.next_round_kind().is_some();
    if goes_on {
        return match_standing(words, snapshot);
    }
    let rows = match snapshot.teams {
        Some(both) => teams(words, snapshot, both.map(|it| it.per_head)),
        None => players(words, snapshot, &view_model::ranking(snapshot)),
    };
    // Without its round, the list would look like the final standings.
    let is_later_round = snapshot.round > 1 && matches!(snapshot.phase, Phase::Result { .. });
    let title = if is_later_round { words.score_in_round() } else { words.score() };
    ranking(words, snapshot, &text::fill_in(title, &[], &[snapshot.round.into()]), rows)
}

/// The players or teams in the match so far.
fn match_standing(words: &Words, snapshot: &Snapshot) -> Html {
    let (title, rows) = match snapshot.teams {
        Some(both) => {
            (words.match_after(), teams(words, snapshot, both.map(|it| it.match_per_head)))
        }
        None => {
            let rows = view_model::standing(snapshot).unwrap_or_default();
            (words.points_after(), players(words, snapshot, &rows))
        }
    };
    ranking(words, snapshot, &text::fill_in(title, &[], &[snapshot.round.into()]), rows)
}

fn ranking(words: &Words, snapshot: &Snapshot, title: &str, rows: Vec<Html>) -> Html {
    html! {
        <section class="ranking" style={format!("--rows: {}", rows.len())}>
            <div class="heading"><h2>{ title }</h2><p>{ text::coming_up(words, snapshot) }</p></div>
            <ol role="list">{ for rows }</ol>
        </section>
    }
}

fn players(words: &Words, snapshot: &Snapshot, rows: &[Row<'_>]) -> Vec<Html> {
    rows.iter().map(|row| player(words, snapshot, row)).collect()
}

fn player(words: &Words, snapshot: &Snapshot, row: &Row<'_>) -> Html {
    let &Row { player, place, number, gain, is_essential, .. } = row;
    let mood = if place == Some(1) && number > 0 { Mood::Glad } else { Mood::Calm };
    html! {
        <li key={player.id.to_bits()} data-colour={u8::from(player.colour).to_string()}
            data-me={(player.id == snapshot.me).then_some("")} data-essential={is_essential.then_some("")}
            data-player-name={player.name.to_string()}>
            <span class="rank">{ text::or_dash(place) }</span>
            <div class="figure">{ character(player.colour, mood) }{ floating(player.id) }</div>
            { fitted_name(text::name(words, snapshot, player)) }
            if let Some(gain) = gain {
                <span class="gain">{ format!("+{gain}") }</span>
            }
            <strong>{ number }</strong>
        </li>
    }
}

/// The rows of both teams, the better one first.
fn teams(words: &Words, snapshot: &Snapshot, per_head: [u64; 2]) -> Vec<Html> {
    let numbers = text::team_numbers(words, per_head);
    let own = snapshot.player(snapshot.me).and_then(|me| me.team);
    let row = |team: Team| {
        let at = team as usize;
        let characters = characters_of_team(snapshot, team, per_head[at] > per_head[1 - at]);
        html! {
            <li key={at} data-team={at.to_string()} data-me={(own == Some(team)).then_some("")} data-essential="">
                <span class="name">{ words.team_name(team) }</span>
                <div class="figure">{ characters }</div>
                <strong>{ &numbers[at] }</strong>
            </li>
        }
    };
    view_model::better_first(per_head).into_iter().map(row).collect()
}

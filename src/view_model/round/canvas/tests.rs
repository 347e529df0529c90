//! Scenes of made-up rounds.

use core::time::Duration;

use game::settings::Twist;
use game::{Direction, Phase};
use seesaw_protocol::id::PlayerId;

use super::*;
use crate::view_model::tests::snapshot;

const ANA: PlayerId = PlayerId::from_random(0);
const AREA: Area = Area { left: 500.0, top: 500.0, right: 600.0, bottom: 561.0 };

const GAP: Caption = |_, round, _| {
    Some(format!("2nd of 2 ({} behind Ben)", round.players[1].balanced - round.players[0].balanced))
};

/// A round with three seconds left, in which Ana has made these presses.
fn round(left: u32, right: u32, twist: Option<Twist>) -> Rc<Snapshot> {
    let mut round = snapshot(&[("Ana", left.min(right).into()), ("Ben", 9)]);
    let ana = &mut round.players[0];
    ana.negative = left.into();
    ana.positive = right.into();
    ana.value = i64::from(right) - i64::from(left);
    let phase = Phase::Playing { left: Duration::from_secs(3) };
    Rc::new(Snapshot { phase, pot: 11, settings: round.settings.with_twist(twist), ..round })
}

fn slot(part: Drawable) -> Slot {
    Slot { part, area: AREA, pixel_ratio: 1.0, manner: Manner::Usual, call: String::new() }
}

fn large_lane() -> Slot {
    Slot {
        area: Area { bottom: 600.0, ..AREA },
        manner: Manner::Large,
        ..slot(Drawable::Lane(ANA))
    }
}

fn all_slots() -> [Slot; 5] {
    [Drawable::Score(ANA), Drawable::Pot, Drawable::Sand, Drawable::Lane(ANA), Drawable::Seesaw]
        .map(slot)
}

fn at_rest(snapshot: Rc<Snapshot>, slots: &[Slot]) -> Scene {
    let mut show = Show::default();
    show.advance(snapshot);
    show.scene(slots, GAP, 0.0, false)
}

fn strings(scene: &Scene) -> Vec<&str> {
    let strings = scene.figures.iter().filter_map(|figure| match &figure.shape {
        Shape::Text { text, .. } => Some(text.as_str()),
        _ => None,
    });
    strings.collect()
}

/// The middle of the blue weight and of the orange one.
fn weights(scene: &Scene) -> [[f64; 2]; 2] {
    ["--left", "--right"].map(|token| {
        let weight = scene.figures.iter().find(|it| it.shape == Shape::Disc(Paint::Token(token)));
        let [.., x, y] = weight.unwrap().at.0;
        [x, y]
    })
}

#[test]
fn a_press_is_counted_in_its_first_frame_and_the_canvas_comes_to_rest_where_the_counts_say() {
    for is_calm in [false, true] {
        let mut show = Show::default();
        let slots = all_slots();
        show.advance(round(3, 2, None));
        show.scene(&slots, GAP, 0.0, is_calm);
        show.advance(round(4, 2, None));
        let first = show.scene(&slots, GAP, 10.0, is_calm);
        let last = at_rest(round(4, 2, None), &slots);
        assert_eq!(strings(&first), ["2", "11", "2", "4", "2"]);
        assert_eq!(first.counted, [ANA]);
        assert_eq!(first == last, is_calm);
        assert_eq!(show.is_moving(), !is_calm);
        assert_eq!(show.scene(&slots, GAP, 400.0, is_calm), last);
        assert!(!show.is_moving());
    }
}

#[test]
fn the_heavier_weight_is_lower() {
    let scene = at_rest(round(4, 2, None), &[slot(Drawable::Seesaw)]);
    assert_eq!(strings(&scene), ["4", "2"]);
    assert!(weights(&scene)[0][1] > weights(&scene)[1][1]);
}

#[test]
fn a_blind_finish_shows_no_number_even_before_the_page_has_drawn_its_curtain() {
    let more = [slot(Drawable::Sums), slot(Drawable::Place), large_lane()];
    let scene = at_rest(round(4, 2, Some(Twist::Blind)), &[&all_slots()[..], &more].concat());
    assert!(strings(&scene).is_empty(), "{scene:?}");
    assert!(scene.counted.is_empty(), "{scene:?}");
}

#[test]
fn the_sums_are_those_of_the_weights() {
    let scene = at_rest(round(4, 2, None), &[large_lane(), slot(Drawable::Sums)]);
    assert_eq!(strings(&scene), ["4", "2", "13", "11"]);
}

#[test]
fn a_small_seesaw_has_no_numbers_however_sharp_the_screen_is() {
    let lane = Slot { pixel_ratio: 2.0, ..large_lane() };
    assert!(strings(&at_rest(round(4, 2, None), &[lane])).is_empty());
}

#[test]
fn a_raised_weight_is_drawn_whole() {
    let slots = [slot(Drawable::Seesaw)];
    let canvas = Slot::cover(&slots, Area { right: 2e3, bottom: 2e3, ..Area::default() });
    let radius = 12.4;
    for [x, y] in weights(&at_rest(round(500, 0, None), &slots)) {
        assert!((canvas.left + radius..canvas.right - radius).contains(&x));
        assert!((canvas.top + radius..canvas.bottom - radius).contains(&y));
    }
}

#[test]
fn the_far_player_of_a_duel_has_its_left_weight_at_its_own_left() {
    let far = Slot { manner: Manner::UpsideDown, ..slot(Drawable::Duellist(ANA)) };
    assert_eq!(weights(&at_rest(round(2, 2, None), &[far])).map(|[x, _]| x), [587.5, 512.5]);
}

#[test]
fn a_call_out_is_broken_between_words_and_a_phone_has_no_space_for_it() {
    let lane = Slot { call: "takes the lead".into(), ..slot(Drawable::Lane(ANA)) };
    let compact = Slot { manner: Manner::Compact, ..lane.clone() };
    assert_eq!(strings(&at_rest(round(2, 2, None), &[lane])), ["2", "takes the", "lead"]);
    assert!(strings(&at_rest(round(2, 2, None), &[compact])).is_empty());
}

#[test]
fn only_the_best_score_stands_on_gold() {
    for part in [Drawable::Lane, Drawable::LaneScore] {
        let on_gold = [ANA, PlayerId::from_random(1)].map(|player| {
            let scene = at_rest(round(2, 2, None), &[slot(part(player))]);
            let is_gold = |it: &Figure| matches!(it.shape, Shape::Bar { paint: Paint::GOLD, .. });
            (strings(&scene).concat(), scene.figures.iter().any(is_gold))
        });
        assert_eq!(on_gold, [("2".into(), false), ("9".into(), true)]);
    }
}

#[test]
fn the_gap_to_a_rival_changes_in_the_same_frame_as_the_score() {
    let wide = Slot { area: Area { right: 1_000.0, ..AREA }, ..slot(Drawable::Place) };
    let mut show = Show::default();
    let slots = [slot(Drawable::Score(ANA)), wide];
    for (score, expected) in
        [(4, ["4", "2nd of 2 (5 behind Ben)"]), (6, ["6", "2nd of 2 (3 behind Ben)"])]
    {
        show.advance(round(score, score, None));
        assert_eq!(strings(&show.scene(&slots, GAP, 0.0, false)), expected);
    }
}

#[test]
fn a_sentence_that_is_too_wide_takes_two_lines() {
    let scene = at_rest(round(4, 4, None), &[slot(Drawable::Place)]);
    assert_eq!(strings(&scene), ["2nd of 2", "5 behind Ben"]);
}

#[test]
fn the_style_sheet_has_every_colour_of_a_scene() {
    let theme = include_str!("../../../../static/style/01-theme.css");
    let colours =
        (0..seesaw_protocol::profile::COLOURS).map(seesaw_protocol::profile::Colour::from);
    let figures = at_rest(round(4, 2, None), &all_slots()).figures;
    let paints = figures.iter().map(|figure| match figure.shape {
        Shape::Character(_) => Paint::FACE,
        Shape::Disc(paint)
        | Shape::Bar { paint, .. }
        | Shape::Line { paint, .. }
        | Shape::Outline { paint, .. }
        | Shape::Text { paint, .. }
        | Shape::Trail { paint, .. }
        | Shape::Glow { paint, .. } => paint,
    });
    for paint in paints.chain(colours.flat_map(|it| [Paint::Body(it), Paint::Player(it)])) {
        assert!(theme.contains(&format!("{}: #", paint.token())), "{paint:?}");
    }
}

#[test]
fn the_ball_flies_from_drum_to_drum_and_steps_if_motion_is_reduced() {
    let ball = |from, progress, is_calm| {
        let mut show = Show::default();
        show.advance(round(0, 0, None));
        show.set_twist(Some(Swing { from, progress }), Penalty::default());
        let scene = show.scene(&[slot(Drawable::Metronome)], GAP, 0.0, is_calm);
        assert!(show.is_moving(), "the next step needs a frame too");
        let ball = scene.figures.iter().rfind(|it| it.shape == Shape::Disc(Paint::GOLD));
        let [.., x, y] = ball.unwrap().at.0;
        [x, y]
    };
    let [left, top, right] = [0.0, 0.5, 1.0].map(|progress| ball(Direction::Left, progress, false));

    assert!(left[0] < top[0] && top[0] < right[0]);
    assert!(top[1] < left[1]);
    assert_eq!(ball(Direction::Left, 0.9, true), left);
    assert_eq!(ball(Direction::Right, 0.1, true), right);
}

#[test]
fn the_ball_lands_on_paddles_that_show_the_counts() {
    let paddle = |side, left| Slot {
        area: Area { left, top: 570.0, right: left + 20.0, bottom: 580.0 },
        ..slot(Drawable::Paddle(side))
    };
    let slots = [
        slot(Drawable::Metronome),
        paddle(Direction::Left, 515.0),
        paddle(Direction::Right, 565.0),
    ];
    for (from, middle_of_paddle) in [(Direction::Left, 525.0), (Direction::Right, 575.0)] {
        let mut show = Show::default();
        show.advance(round(4, 2, None));
        show.set_twist(Some(Swing { from, progress: 0.0 }), Penalty::default());

        let scene = show.scene(&slots, |_, _, _| None, 0.0, false);

        let ball = scene.figures.iter().find(|it| it.shape == Shape::Disc(Paint::INK)).unwrap().at;
        let [.., x, y] = ball.0;
        assert_eq!(x.round(), middle_of_paddle);
        assert!((y + ball.unit() - AREA.bottom).abs() < 1.0, "the ball is at {y}");
        assert_eq!(strings(&scene), ["4", "2"]);
    }
}

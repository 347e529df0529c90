//! Fills each slot of the canvas with what a snapshot says of its part.

use game::team::Team;
use game::{Direction, PlayerSnapshot, Snapshot};

use super::Caption;
use super::ball::{self, Flight};
use super::movement::{Motion, Movements};
use super::scene::{Pose, Scene};
use super::shape::{Paint, Shape, Transform};
use super::slot::{Area, Drawable, Manner, Slot};
use crate::view_model::Penalty;
use crate::view_model::round::duel::Duellist;
use crate::view_model::round::highlights::Highlights;
use crate::view_model::round::metronome::Swing;
use crate::view_model::round::numbers::{Balance, Time, is_blind, pot_permille, sums};
use crate::view_model::shared::character::{Character, Mood};
use crate::view_model::shared::text_width::text_width;

/// The height of the slots of the parts, each in the units in which it is drawn.
const LANE_HEIGHT: f64 = 2.4;
const SEESAW_HEIGHT: f64 = 6.1;
const POT_HEIGHT: f64 = 2.6;
const SUMS_HEIGHT: f64 = 2.9;
const SCORE_HEIGHT: f64 = 1.2;
const SENTENCE_HEIGHT: f64 = 2.3;

/// The height of a lane, in CSS pixels, from which numbers on its weights are large enough to read: about 13 pixels.
const NUMBERED_LANE_PX: f64 = 80.0;

/// The progress, in thousandths, from which a call-out no longer fits ahead of its racer.
const NEAR_FINISH: u32 = 600;

/// A scene in the making.
pub(super) struct Composition<'a> {
    pub(super) slots: &'a [Slot],
    pub(super) snapshot: &'a Snapshot,
    pub(super) penalty: Penalty,
    pub(super) swing: Option<Swing>,
    pub(super) highlights: &'a Highlights,
    pub(super) movements: &'a mut Movements,
    pub(super) caption: Caption,
    /// Whether the person has asked for reduced motion.
    pub(super) is_calm: bool,
    pub(super) scene: Scene,
}

impl Composition<'_> {
    /// Adds the part of a slot. Returns `None` if there is nothing to show, for the page may lag behind the snapshot.
    pub(super) fn fill(&mut self, slot: &Slot) -> Option<()> {
        let snapshot = self.snapshot;
        match slot.part {
            Drawable::Sand => self.sand(slot.area),
            Drawable::Seesaw => self.large_seesaw(slot),
            Drawable::Duellist(id) => self.duellist(slot, snapshot.player(id)?),
            Drawable::Metronome => self.metronome(slot, self.swing?),
            _ if is_blind(snapshot) => return None,
            Drawable::Paddle(side) => self.paddle(slot, side, snapshot.player(snapshot.me)?),
            Drawable::Lane(id) => self.lane(slot, snapshot.player(id)?),
            Drawable::LaneScore(id) => {
                let at = middle(slot, SCORE_HEIGHT);
                let width = width(slot, SCORE_HEIGHT);
                self.racers_score(at, width, snapshot.player(id)?);
            }
            Drawable::Field(team) => self.field(slot, team),
            Drawable::Score(id) => self.score(slot, snapshot.player(id)?),
            Drawable::TeamScore(team) => self.team_score(slot, team)?,
            Drawable::Place => {
                let at = middle(slot, SENTENCE_HEIGHT);
                let text = (self.caption)(slot.part, snapshot, self.penalty)?;
                self.scene.sentence(at, width(slot, SENTENCE_HEIGHT), &text);
            }
            Drawable::Sums => {
                self.scene.sums(
                    middle(slot, SUMS_HEIGHT),
                    width(slot, SUMS_HEIGHT),
                    sums(snapshot),
                );
            }
            Drawable::Pot => {
                let filled = f64::from(pot_permille(snapshot)) / 1_000.0;
                self.scene.pot(middle(slot, POT_HEIGHT), snapshot.pot, filled);
            }
        }
        Some(())
    }

    fn sand(&mut self, area: Area) {
        let left = Time::of(self.snapshot).remaining_permille(self.snapshot.round_length());
        let left = self.movements.follow(Drawable::Sand, Motion::Drain, left.into()) / 1_000.0;
        let width = (left * area.width()).round();
        let height = area.bottom.round() - area.top.round();
        let at = Transform::at(area.left, area.top, 1.0).moved(width / 2.0, height / 2.0);
        self.scene.bar(at, Paint::ACCENT, width, height.min(width));
    }

    fn large_seesaw(&mut self, slot: &Slot) {
        let snapshot = self.snapshot;
        let me = snapshot.player(snapshot.me).filter(|me| me.plays);
        let balance = Balance::of(snapshot);
        let pose = self.pose(slot.part, balance, me.map(|me| self.racer(me)));
        self.scene.seesaw(ground(slot), pose, balance);
    }

    fn metronome(&mut self, slot: &Slot, swing: Swing) {
        let ground = middle(slot, ball::HEIGHT).moved(0.0, ball::HEIGHT / 2.0);
        let flight = match self.distance_of_paddles() {
            Some(pixels) => Flight::between_paddles(ground, pixels / ground.unit()),
            None => Flight::between_drums(ground, width(slot, ball::HEIGHT)),
        };
        flight.draw(&mut self.scene, swing, self.is_calm);

        // The words hop with each press, so that the same words twice are seen as two answers.
        let me = self.snapshot.player(self.snapshot.me);
        let counted = me.map_or(0, |me| me.positive.saturating_add(me.negative));
        let presses = counted as f64 + f64::from(self.penalty.refused);
        let hop = self.movements.follow(slot.part, Motion::Hop, presses);
        if let Some(words) = (self.caption)(slot.part, self.snapshot, self.penalty) {
            let paint = if self.penalty.last_foul.is_some() { Paint::ALARM } else { Paint::INK };
            flight.write(&mut self.scene, paint, words, 1.0 - 0.25 * hop);
        }
    }

    /// The pixels between the middles of the paddles; `None` unless the style sheet puts the counts on them.
    fn distance_of_paddles(&self) -> Option<f64> {
        let middle = |side| {
            let area = self.slots.iter().find(|slot| slot.part == Drawable::Paddle(side))?.area;
            Some(area.left.midpoint(area.right))
        };
        Some(middle(Direction::Right)? - middle(Direction::Left)?)
    }

    /// The count has a background of its own, because a paddle may be faint or have a forced colour.
    fn paddle(&mut self, slot: &Slot, side: Direction, me: &PlayerSnapshot) {
        let count = if side == Direction::Left { me.negative } else { me.positive };
        let at = middle(slot, SCORE_HEIGHT);
        self.scene.bar(at, Paint::of_side(side), width(slot, SCORE_HEIGHT), SCORE_HEIGHT);
        self.scene.label(at, Paint::Token("--on-side"), count.to_string());
    }

    fn duellist(&mut self, slot: &Slot, player: &PlayerSnapshot) {
        let Duellist { balance, mood, .. } = Duellist::of(player, self.snapshot);
        let presses = balance.counts.into_iter().flatten().sum();
        let rider = (Character { colour: player.colour, mood }, presses);
        let pose = self.pose(slot.part, balance, Some(rider));
        self.scene.seesaw(ground(slot), pose, balance);
        self.scene.counted.push(player.id);
    }

    fn score(&mut self, slot: &Slot, player: &PlayerSnapshot) {
        let at = middle(slot, 1.0);
        let glow = self.movements.follow(slot.part, Motion::Glide, self.highlights.glow() as f64);
        if glow > 0.0 {
            let glow = Shape::Glow { paint: Paint::GOLD, opacity: 0.12 * glow };
            self.scene.add(at.moved(0.0, -0.17), glow);
        }
        let size = if self.highlights.is_enlarged && !self.is_calm { 1.1 } else { 1.0 };
        self.scene.label(at.scaled(size), Paint::INK, player.balanced.to_string());
    }

    fn lane(&mut self, slot: &Slot, player: &PlayerSnapshot) {
        let (at, covered) = self.place_in_lane(slot, player);
        let whole = width(slot, LANE_HEIGHT);
        let trail =
            Shape::Trail { paint: Paint::Body(player.colour), length: covered, opacity: 0.55 };
        self.scene.add(at.stretched(whole, 0.55), trail);
        self.scene.counted.push(player.id);
        let balance = Balance::of_player(player);
        let pose = self.pose(slot.part, balance, Some(self.racer(player)));
        if slot.manner == Manner::Compact {
            return self.scene.rider(at.scaled(0.5), pose);
        }
        let has_numbers = slot.area.height() >= NUMBERED_LANE_PX * slot.pixel_ratio;
        self.scene.seesaw(
            at.scaled(0.39),
            pose,
            if has_numbers { balance } else { Balance::default() },
        );
        if slot.manner == Manner::Usual {
            let width = text_width(&player.balanced.to_string()) + 0.5;
            let ahead = at.moved(2.05, -1.12).scaled(1.4).moved(width / 2.0, 0.0);
            self.racers_score(ahead, width, player);
        }
        let pop = self.movements.follow(slot.part, Motion::Pop, slot.call.len() as f64);
        if !slot.call.is_empty() {
            let fits_ahead = self.highlights.race.progress(player) < NEAR_FINISH;
            let foot = match (slot.manner, fits_ahead) {
                (Manner::Large, true) => at.moved(2.6, -1.5).scaled(0.3),
                (Manner::Large, false) => at.moved(-2.6, -1.5).scaled(0.3),
                (_, true) => at.moved(6.9, -0.42).scaled(0.6),
                (_, false) => at.moved(-4.1, -0.72).scaled(0.6),
            };
            self.scene.call(foot, &slot.call, 1.0 - 0.7 * pop);
        }
    }

    /// The best score stands on gold. Between teams, the headings show who leads.
    fn racers_score(&mut self, at: Transform, width: f64, player: &PlayerSnapshot) {
        let Snapshot { players, teams, .. } = self.snapshot;
        let is_best =
            player.balanced > 0 && players.iter().all(|it| it.balanced <= player.balanced);
        let leads = is_best && teams.is_none();
        if leads {
            self.scene.bar(at, Paint::GOLD, width, SCORE_HEIGHT);
        }
        let paint = if leads { Paint::FACE } else { paint_of_score(player) };
        self.scene.label(at, paint, player.balanced.to_string());
    }

    fn team_score(&mut self, slot: &Slot, team: Team) -> Option<()> {
        let teams = self.snapshot.teams?;
        let text = (self.caption)(slot.part, self.snapshot, self.penalty)?;
        let leads = teams[team as usize].won && !teams[1 - team as usize].won;
        let at = middle(slot, SCORE_HEIGHT);
        let width = width(slot, SCORE_HEIGHT);
        if leads {
            self.scene.bar(at, Paint::GOLD, width, SCORE_HEIGHT);
        }
        self.scene.label_within(at, width, if leads { Paint::FACE } else { Paint::INK }, text);
        Some(())
    }

    fn field(&mut self, slot: &Slot, team: Option<Team>) {
        for player in self.highlights.race.field_sample(self.snapshot, team) {
            let (at, _) = self.place_in_lane(slot, player);
            let character = Character { colour: player.colour, mood: Mood::Calm };
            self.scene.add(at.moved(0.0, -0.7).scaled(1.4), Shape::Character(character));
        }
    }

    /// The point on which a racer stands, and the part of the slot that lies behind it.
    fn place_in_lane(&mut self, slot: &Slot, player: &PlayerSnapshot) -> (Transform, f64) {
        let progress = self.highlights.race.progress(player).into();
        let progress = self.movements.follow(Drawable::Lane(player.id), Motion::Glide, progress);
        let area = slot.area;
        let unit = slot.area.height() / LANE_HEIGHT;
        let start = unit * if slot.manner == Manner::Compact { 1.2 } else { 2.0 };
        let x = start + (area.width() - start) * progress / 1_000.0;
        (Transform::at(area.left + x, area.bottom, unit), x.round() / area.width())
    }

    /// A player's character in the race, and its presses.
    fn racer(&self, player: &PlayerSnapshot) -> (Character, u64) {
        let mood = self.highlights.race.mood(player, self.snapshot);
        (Character { colour: player.colour, mood }, player.positive.saturating_add(player.negative))
    }

    /// The rider hops whenever its number of presses changes.
    fn pose(&mut self, part: Drawable, balance: Balance, rider: Option<(Character, u64)>) -> Pose {
        let (rider, presses) = rider.unzip();
        Pose {
            tilt: self.movements.follow(part, Motion::Swing, balance.tilt.into()) / 100.0,
            hop: self.movements.follow(part, Motion::Hop, presses.unwrap_or(0) as f64),
            rider,
        }
    }
}

/// A count is faint while only the host has reported it, and its player's proof has yet to come.
const fn paint_of_score(player: &PlayerSnapshot) -> Paint {
    if player.is_proved { Paint::INK } else { Paint::FAINT }
}

/// Coordinates around the middle of a slot, in which it has this `height`.
fn middle(Slot { area, manner, .. }: &Slot, height: f64) -> Transform {
    let x = area.left.midpoint(area.right);
    let y = area.top.midpoint(area.bottom);
    let at = Transform::at(x, y, area.height() / height);
    if *manner == Manner::UpsideDown { at.scaled(-1.0) } else { at }
}

/// The width of a slot, in the units in which it has this `height`.
fn width(slot: &Slot, height: f64) -> f64 {
    slot.area.width() / slot.area.height() * height
}

/// The point on which a large seesaw stands.
fn ground(slot: &Slot) -> Transform {
    middle(slot, SEESAW_HEIGHT).moved(0.0, SEESAW_HEIGHT / 2.0)
}

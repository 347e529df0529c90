//! Fingers on a touch screen, through WebDriver's pointer actions: taps, swipes and pinches.

use std::ops::Range;

use anyhow::{Result, bail};
use serde_json::{Value, json};
use thirtyfour::common::command::Command;

use super::keyboard::{Arrow, KEY_TIME_MS};
use crate::{
    browser::{Browser, Device},
    element::{Element, Role},
};

/// How many swipes are made to reach an element. No page is half as long.
const MAX_SWIPES: usize = 20;

/// The distance of two fingers from the middle between them, before and after they spread, in CSS
/// pixels. From the middle of a paddle this stays inside a phone's viewport; half of it is too
/// little to zoom.
const PINCH: Range<f64> = 10.0..85.0;

/// A finger moves in this many steps, each as long as a frame.
const STEPS: u8 = 10;
const STEP_MS: u64 = 16;

/// How long a moving finger rests before it is lifted, so that the page does not go on scrolling by
/// momentum.
const REST_MS: u64 = 100;

impl Browser {
    /// Taps the paddles one after the other with one finger.
    pub(crate) async fn tap_paddles(&self, arrows: impl IntoIterator<Item = Arrow>) -> Result<()> {
        let left = self.paddle(Arrow::Left).await?;
        let right = self.paddle(Arrow::Right).await?;
        let taps = arrows.into_iter().map(|arrow| match arrow {
            Arrow::Left => left.to_argument(),
            Arrow::Right => right.to_argument(),
        });
        let finger = tapping_finger("finger", taps.collect::<Result<Vec<Value>>>()?);
        self.perform_touch_actions(vec![finger]).await
    }

    /// Taps both paddles with two fingers at the same time, `times` times.
    pub(crate) async fn tap_both_paddles(&self, times: usize) -> Result<()> {
        let left = self.paddle(Arrow::Left).await?;
        let right = self.paddle(Arrow::Right).await?;
        let first = tapping_finger("first finger", vec![left.to_argument()?; times]);
        let second = tapping_finger("second finger", vec![right.to_argument()?; times]);
        self.perform_touch_actions(vec![first, second]).await
    }

    /// Taps or clicks a point of the viewport this many times, whatever is there.
    pub async fn tap_at(&self, (x, y): (u32, u32), times: usize) -> Result<()> {
        let mut actions = vec![json!({ "type": "pointerMove", "x": x, "y": y })];
        for direction in ["pointerDown", "pointerUp"].repeat(times) {
            actions.push(json!({ "type": direction, "button": 0 }));
            actions.push(json!({ "type": "pause", "duration": KEY_TIME_MS }));
        }
        let mouse = json!({ "type": "pointer", "id": "mouse", "actions": actions });
        let is_phone = self.device() == Device::Phone;
        self.perform_touch_actions(vec![if is_phone {
            touch_pointer("finger", &actions)
        } else {
            mouse
        }])
        .await
    }

    /// Swipes upwards from the middle of an element, by a third of the viewport's height or to the
    /// viewport's edge.
    pub async fn swipe_up_from(&self, role: Role, name: &str) -> Result<()> {
        let (x, y) = self.middle(&self.find(role, name).await?).await?;
        let distance: f64 = self.script("return innerHeight / 3", Vec::new()).await?;
        let to = (x, (y - distance).max(1.0));
        self.perform_touch_actions(vec![moving_finger("finger", (x, y), to)]).await
    }

    /// Spreads two fingers from the middle of an element to the left and to the right, which zooms
    /// in where the page allows it.
    pub async fn pinch_out_on(&self, role: Role, name: &str) -> Result<()> {
        let (x, y) = self.middle(&self.find(role, name).await?).await?;
        let finger = |id, side: f64| {
            moving_finger(id, (x + side * PINCH.start, y), (x + side * PINCH.end, y))
        };
        let fingers = vec![finger("first finger", -1.0), finger("second finger", 1.0)];
        self.perform_touch_actions(fingers).await
    }

    /// How far the page is scrolled downwards, in CSS pixels, and its zoom factor.
    pub async fn scroll_and_zoom(&self) -> Result<(f64, f64)> {
        self.script("return [scrollY, visualViewport.scale]", Vec::new()).await
    }

    /// The middle of an element, in the coordinates of the viewport.
    async fn middle(&self, element: &Element) -> Result<(f64, f64)> {
        let middle = "const box = arguments[0].getBoundingClientRect();
            return [box.x + box.width / 2, box.y + box.height / 2]";
        self.script(middle, vec![element.to_argument()?]).await
    }

    async fn paddle(&self, arrow: Arrow) -> Result<Element> {
        let name = match arrow {
            Arrow::Left => "Left",
            Arrow::Right => "Right",
        };
        self.find(Role::Button, name).await
    }

    /// Scrolls to an element, and taps its middle.
    pub(super) async fn tap(&self, element: &Element) -> Result<()> {
        self.wait_until_awake().await?;
        self.swipe_to(element).await?;
        let finger = tapping_finger("finger", vec![element.to_argument()?]);
        self.perform_touch_actions(vec![finger]).await
    }

    /// Swipes until the middle of an element is inside the viewport and nothing covers it, such as
    /// a bar at the viewport's edge.
    ///
    /// A swipe begins in the middle of the viewport, unless a paddle is near. The browser would take the touch
    /// for a press of that paddle, and would not scroll.
    async fn swipe_to(&self, element: &Element) -> Result<()> {
        let next_swipe = "const box = arguments[0].getBoundingClientRect();
            const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
            if (arguments[0].contains(document.elementFromPoint(x, y))) return null;
            const max = innerHeight * 0.4;
            const distance = Math.max(-max, Math.min(max, innerHeight / 2 - y));
            const isNearMiddle = paddle => {
                const { top, bottom } = paddle.getBoundingClientRect();
                return top - 30 < innerHeight / 2 && innerHeight / 2 < bottom + 30;
            };
            const isBlocked = [...document.querySelectorAll('.paddle')].some(isNearMiddle);
            const shift = isBlocked ? -Math.sign(distance) * innerHeight / 4 : 0;
            return [innerWidth / 2, innerHeight / 2 + shift, distance]";
        for _ in 0..MAX_SWIPES {
            let argument = element.to_argument()?;
            let swipe: Option<[f64; 3]> = self.script(next_swipe, vec![argument]).await?;
            let Some([x, y, distance]) = swipe else { return Ok(()) };
            let finger = moving_finger("finger", (x, y), (x, y + distance));
            self.perform_touch_actions(vec![finger]).await?;
        }
        bail!("no swipe leads to {}", element.web_element().outer_html().await?)
    }

    async fn perform_touch_actions(&self, fingers: Vec<Value>) -> Result<()> {
        self.driver().cmd(Command::PerformActions(json!(fingers).into())).await?;
        Ok(())
    }
}

/// The actions of a finger that taps the middle of one element after the other.
fn tapping_finger(id: &str, elements: Vec<Value>) -> Value {
    let mut actions = Vec::new();
    for element in elements {
        actions.push(json!({ "type": "pointerMove", "origin": element, "x": 0, "y": 0 }));
        for direction in ["pointerDown", "pointerUp"] {
            actions.push(json!({ "type": direction, "button": 0 }));
            actions.push(json!({ "type": "pause", "duration": KEY_TIME_MS }));
        }
    }
    touch_pointer(id, &actions)
}

/// The actions of a finger that moves from one point of the viewport to another, and rests there
/// before it is lifted.
fn moving_finger(id: &str, from: (f64, f64), to: (f64, f64)) -> Value {
    let at = |part: f64| {
        let [x, y] = [(from.0, to.0), (from.1, to.1)].map(|(from, to)| from + (to - from) * part);
        json!({ "type": "pointerMove", "duration": STEP_MS, "x": x.round(), "y": y.round() })
    };
    let mut actions = vec![at(0.0), json!({ "type": "pointerDown", "button": 0 })];
    actions.extend((1..=STEPS).map(|step| at(f64::from(step) / f64::from(STEPS))));
    actions.push(json!({ "type": "pause", "duration": REST_MS }));
    actions.push(json!({ "type": "pointerUp", "button": 0 }));
    touch_pointer(id, &actions)
}

fn touch_pointer(id: &str, actions: &[Value]) -> Value {
    json!({
        "type": "pointer", "id": id, "parameters": { "pointerType": "touch" }, "actions": actions,
    })
}

//! Looks at the pixels of a round's canvas.

use anyhow::Result;

use crate::{
    player::Player,
    wait::{Poll, until},
};

/// Counts the pixels of a token's colour over an element. It reads a copy, because Chromium warns of a canvas that is
/// read often.
const COUNT: &str = "const [part, canvas] = [arguments[0], 'canvas'].map(it => document.querySelector(it));
    if (!part || !canvas) return 0;
    const [box, whole] = [part, canvas].map(it => it.getBoundingClientRect());
    const [x, y, width, height] = [whole.x - box.x, whole.y - box.y, box.width, box.height]
        .map(length => Math.round(length * devicePixelRatio));
    const copy = Object.assign(document.createElement('canvas'), { width, height }).getContext('2d');
    copy.drawImage(canvas, x, y);
    const probe = document.head.appendChild(document.createElement('meta'));
    probe.style.forcedColorAdjust = 'none';
    probe.style.color = getComputedStyle(part).getPropertyValue(arguments[1]);
    // A forced colour may be translucent, and a canvas then rounds it.
    const [red, green, blue, alpha = 1] = getComputedStyle(probe).color.match(/[0-9.]+/g);
    const colour = [red, green, blue, 255 * alpha];
    probe.remove();
    const { data } = copy.getImageData(0, 0, width, height);
    let count = 0;
    for (let at = 0; at < data.length; at += 4)
        count += colour.every((value, channel) => Math.abs(data[at + channel] - value) <= 1);
    return count";

/// Fewer pixels could be the edge of something else.
const ENOUGH: u32 = 20;

impl Player {
    /// Waits until the canvas shows something over each of these elements, in the colour of a custom property.
    pub async fn wait_for_paint(&self, parts: &[(&str, &str)]) -> Result<()> {
        for &(selector, token) in parts {
            until(format!("the colour {token} over {selector}"), async || {
                let count: u32 =
                    self.browser().script(COUNT, vec![selector.into(), token.into()]).await?;
                Ok(Poll::ready_if(count >= ENOUGH, format!("{count} such pixels")))
            })
            .await?;
        }
        Ok(())
    }

    /// Waits until the canvas shows the parts that every round of a player has.
    pub async fn wait_for_canvas(&self) -> Result<()> {
        self.wait_for_paint(&[
            (".own .score", "--ink"),
            (".sand", "--accent"),
            (".play .seesaw", "--ink"),
            ("[data-me] .course", "--body"),
        ])
        .await
    }
}

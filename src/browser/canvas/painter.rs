//! Paints the figures of a scene with a 2D context, in the colours and the font of the style sheet.

use core::f64::consts::TAU;
use std::collections::BTreeMap;

use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasGradient, CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

use super::palette::Palette;
use crate::browser;
use crate::view_model::canvas::{Area, Figure, Paint, Shape, Transform, invisible};
use crate::view_model::{Character, Stroke};

/// The size of the context's font. Text is scaled from it, because a change of the font is slow.
const FONT_PX: f64 = 32.0;

/// The distance from the middle of a line of our typeface down to its baseline, in font sizes.
const BASELINE: f64 = 0.36;

/// How far a halo reaches beyond its figure, in CSS pixels.
const HALO_PX: f64 = 1.5;

/// The direction in which a gradient fades, over one unit from the origin.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fade {
    Leftwards,
    Outwards,
}

/// A context, with the colours, paths and gradients that it has used.
pub(super) struct Painter {
    context: CanvasRenderingContext2d,
    /// The part of the page that the canvas covers.
    area: Area,
    palette: Palette,
    /// The width of a halo's stroke in pixels of the screen. The figure covers the inner half.
    halo_width: f64,
    paths: BTreeMap<&'static str, Path2d>,
    /// At most one for each player's colour, and one for the glow.
    gradients: Vec<((Fade, Paint), CanvasGradient)>,
}

impl Painter {
    /// A painter for a canvas that has its final size; `None` if the browser refuses a context.
    pub(super) fn new(canvas: &HtmlCanvasElement, area: Area) -> Option<Self> {
        let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
        let style = browser::window().get_computed_style(canvas).ok()??;
        let [weight, family] =
            ["font-weight", "font-family"].map(|it| style.get_property_value(it));
        context.set_font(&format!("{} {FONT_PX}px {}", weight.ok()?, family.ok()?));
        context.set_text_align("center");
        context.set_line_cap("round");
        context.set_line_join("round");
        let palette = Palette::new(context.clone(), style);
        let halo_width = 2.0 * HALO_PX * browser::window().device_pixel_ratio();
        Some(Self {
            context,
            area,
            palette,
            halo_width,
            paths: BTreeMap::new(),
            gradients: Vec::new(),
        })
    }

    /// Replaces the picture.
    pub(super) fn paint(&mut self, figures: &[Figure]) -> Result<(), JsValue> {
        self.context.reset_transform()?;
        self.context.clear_rect(0.0, 0.0, self.area.width(), self.area.height());
        for figure in figures {
            self.figure(figure)?;
        }
        Ok(())
    }

    fn figure(&mut self, &Figure { at, ref shape }: &Figure) -> Result<(), JsValue> {
        self.go_to(at)?;
        match *shape {
            Shape::Character(character) => self.character(at, character)?,
            Shape::Disc(paint) => self.disc(at, paint)?,
            Shape::Line { paint, length, thickness } => self.line(at, paint, length, thickness),
            Shape::Bar { width: 0.0, .. } => {}
            Shape::Bar { paint, width, height, radius } => {
                let context = &self.context;
                let x = width / 2.0;
                let y = height / 2.0;
                // `roundRect` is too new for the oldest browsers.
                context.begin_path();
                context.move_to(0.0, -y);
                for [x, y, to_x, to_y] in
                    [[x, -y, x, y], [x, y, -x, y], [-x, y, -x, -y], [-x, -y, x, -y]]
                {
                    context.arc_to(x, y, to_x, to_y, radius)?;
                }
                context.close_path();
                self.fill_path(at, paint);
            }
            Shape::Outline { paint, path, level: None } => {
                let path = self.path(path)?;
                self.filling(paint).fill_with_path_2d(&path);
            }
            Shape::Outline { paint, path, level: Some(level) } => {
                let path = self.path(path)?;
                let size = self.area.width();
                let context = self.filling(paint);
                context.save();
                context.begin_path();
                context.rect(-size / 2.0, level, size, size);
                context.clip();
                context.fill_with_path_2d(&path);
                context.restore();
            }
            Shape::Text { paint, ref text } => {
                let at = at.moved(0.0, BASELINE).scaled(1.0 / FONT_PX);
                self.go_to(at)?;
                if let Some(context) = self.stroking_halo(at, paint) {
                    context.stroke_text(text, 0.0, 0.0)?;
                }
                self.filling(paint).fill_text(text, 0.0, 0.0)?;
            }
            Shape::Trail { paint, length, opacity } => {
                self.fade(Fade::Leftwards, paint, opacity, [-length, -1.0, length, 1.0])?;
            }
            Shape::Glow { paint, opacity } => {
                self.fade(Fade::Outwards, paint, opacity, [-1.0, -1.0, 2.0, 2.0])?;
            }
        }
        Ok(())
    }

    /// Draws a disc. Its halo is a larger disc, because filling a circle is cheaper than stroking it.
    fn disc(&mut self, at: Transform, paint: Paint) -> Result<(), JsValue> {
        if let Some(halo) = self.palette.halo(paint) {
            set_fill(&self.context, halo);
            self.context.begin_path();
            self.context.arc(0.0, 0.0, 1.0 + self.halo_width / at.unit() / 2.0, 0.0, TAU)?;
            self.context.fill();
        }
        self.context.begin_path();
        self.context.arc(0.0, 0.0, 1.0, 0.0, TAU)?;
        self.filling(paint).fill();
        Ok(())
    }

    /// Draws a line. Its halo is a thicker line.
    fn line(&mut self, at: Transform, paint: Paint, length: f64, thickness: f64) {
        let context = &self.context;
        let end = (length - thickness) / 2.0;
        context.begin_path();
        context.move_to(-end, 0.0);
        context.line_to(end, 0.0);
        if let Some(halo) = self.palette.halo(paint) {
            set_stroke(context, halo, thickness + self.halo_width / at.unit());
            context.stroke();
        }
        set_stroke(context, self.palette.colour(paint), thickness);
        context.stroke();
    }

    /// Fills the context's path, with a halo if the paint needs one.
    fn fill_path(&mut self, at: Transform, paint: Paint) {
        if let Some(context) = self.stroking_halo(at, paint) {
            context.stroke();
        }
        self.filling(paint).fill();
    }

    fn character(&mut self, at: Transform, character: Character) -> Result<(), JsValue> {
        let corner = at.moved(-0.5, -0.5).scaled(1.0 / Character::SIZE);
        let colour = character.colour;
        self.go_to(corner)?;
        self.stroke(character.body(), Paint::Player(colour), Paint::Body(colour))?;
        let [x, y, size] = character.place_of_face();
        self.go_to(corner.moved(x, y).scaled(size))?;
        for stroke in character.face() {
            self.stroke(stroke, Paint::FACE, Paint::FACE)?;
        }
        Ok(())
    }

    fn stroke(&mut self, stroke: Stroke, line: Paint, inside: Paint) -> Result<(), JsValue> {
        let path = self.path(stroke.path)?;
        if stroke.is_filled {
            self.filling(inside).fill_with_path_2d(&path);
        }
        set_stroke(&self.context, self.palette.colour(line), stroke.width);
        self.context.stroke_with_path(&path);
        Ok(())
    }

    /// Fills a rectangle with a gradient from a colour to nothing.
    fn fade(
        &mut self,
        fade: Fade,
        paint: Paint,
        opacity: f64,
        [x, y, width, height]: [f64; 4],
    ) -> Result<(), JsValue> {
        let gradient = self.gradient(fade, paint)?;
        self.context.set_fill_style_canvas_gradient(&gradient);
        self.context.set_global_alpha(opacity);
        self.context.fill_rect(x, y, width, height);
        self.context.set_global_alpha(1.0);
        Ok(())
    }

    fn gradient(&mut self, fade: Fade, paint: Paint) -> Result<CanvasGradient, JsValue> {
        if let Some((_, gradient)) = self.gradients.iter().find(|(key, _)| *key == (fade, paint)) {
            return Ok(gradient.clone());
        }
        let gradient = match fade {
            Fade::Leftwards => self.context.create_linear_gradient(0.0, 0.0, -1.0, 0.0),
            Fade::Outwards => self.context.create_radial_gradient(0.0, 0.0, 0.0, 0.0, 0.0, 1.0)?,
        };
        let colour = self.palette.colour(paint).as_string().unwrap_or_default();
        gradient.add_color_stop(0.0, &colour)?;
        gradient.add_color_stop(1.0, &invisible(&colour))?;
        self.gradients.push(((fade, paint), gradient.clone()));
        Ok(gradient)
    }

    fn go_to(&self, Transform([a, b, c, d, x, y]): Transform) -> Result<(), JsValue> {
        self.context.set_transform(a, b, c, d, x - self.area.left, y - self.area.top)
    }

    /// The context, ready to fill with this colour.
    fn filling(&mut self, paint: Paint) -> &CanvasRenderingContext2d {
        set_fill(&self.context, self.palette.colour(paint));
        &self.context
    }

    /// The context, ready to stroke the halo of a figure; `None` if a figure of this paint has no halo.
    fn stroking_halo(&self, at: Transform, paint: Paint) -> Option<&CanvasRenderingContext2d> {
        set_stroke(&self.context, self.palette.halo(paint)?, self.halo_width / at.unit());
        Some(&self.context)
    }

    fn path(&mut self, text: &'static str) -> Result<Path2d, JsValue> {
        if let Some(path) = self.paths.get(text) {
            return Ok(path.clone());
        }
        Ok(self.paths.entry(text).or_insert(Path2d::new_with_path_string(text)?).clone())
    }
}

#[expect(
    deprecated,
    reason = "the setter for `&str` would copy the colour out of the WebAssembly each time"
)]
fn set_fill(context: &CanvasRenderingContext2d, colour: &JsValue) {
    context.set_fill_style(colour);
}

#[expect(deprecated, reason = "as for `set_fill`")]
fn set_stroke(context: &CanvasRenderingContext2d, colour: &JsValue, width: f64) {
    context.set_stroke_style(colour);
    context.set_line_width(width);
}

//! The colours of a canvas, read from the style sheet.
//!
//! A browser or an extension may darken the page, and leaves the canvas as it is. There are two defences. Where a script
//! can see that this has happened, the ink changes too. And since some browsers change colours only while they paint,
//! the figures that depend on the background always get a halo.

use std::collections::BTreeMap;

use wasm_bindgen::JsValue;
use web_sys::{CanvasRenderingContext2d, CssStyleDeclaration};

use crate::view_model::canvas::{Paint, Rgb};

/// The properties of the canvas whose computed values show a dark mode. An extension changes the colour of text.
/// Chromium changes its system colour for the background of a light page, which the style sheet gives to the outline.
pub(super) const PROBES: [&str; 2] = ["color", "outline-color"];

/// The colours that have been read, each in the form in which a context returns it. They are JavaScript strings,
/// because a frame sets over a hundred colours.
pub(super) struct Palette {
    context: CanvasRenderingContext2d,
    style: CssStyleDeclaration,
    colours: BTreeMap<Paint, JsValue>,
    /// The ink of a page that was recoloured.
    foreign_ink: Option<JsValue>,
    halo: JsValue,
}

impl Palette {
    /// The palette of the canvas that has this context and this computed style.
    pub(super) fn new(context: CanvasRenderingContext2d, style: CssStyleDeclaration) -> Self {
        let read = |property: &str| read(&context, &style, property);
        let [text, background] = PROBES.map(read);
        let [ink, paper] = [Paint::INK, Paint::PAPER].map(|paint| read(&paint.token()));
        let is_dark = |colour: &str| Rgb::parse(colour).is_some_and(Rgb::is_dark);
        let used = if is_dark(&text) && is_dark(&background) { paper.clone() } else { text };
        let halo = Rgb::parse(&used).map(|used| used.halo(Rgb::parse(&paper)).to_string());
        Self {
            context,
            style,
            colours: BTreeMap::new(),
            foreign_ink: (used != ink).then(|| used.into()),
            halo: halo.unwrap_or(paper).into(),
        }
    }

    /// The colour of a paint. This may change the context's stroke style.
    pub(super) fn colour(&mut self, paint: Paint) -> &JsValue {
        match &self.foreign_ink {
            Some(ink) if paint.needs_paper() => ink,
            _ => self
                .colours
                .entry(paint)
                .or_insert_with(|| read(&self.context, &self.style, &paint.token()).into()),
        }
    }

    /// The colour of the halo around a figure of this paint; `None` if the figure needs no halo.
    pub(super) fn halo(&self, paint: Paint) -> Option<&JsValue> {
        paint.needs_paper().then_some(&self.halo)
    }
}

/// The colour that a property has. The context converts every spelling of a colour to one form.
fn read(context: &CanvasRenderingContext2d, style: &CssStyleDeclaration, property: &str) -> String {
    context.set_stroke_style_str(style.get_property_value(property).unwrap_or_default().trim());
    context.stroke_style().as_string().unwrap_or_default()
}

//! The colours of a canvas, read from the style sheet.
//!
//! A browser or an extension may darken the page, and leaves the canvas as it is. There are two defences. If the page's
//! text has visibly got another colour, the palette follows it. And since some browsers change colours only while they
//! paint, where no script can see it, the figures that depend on the background get a halo.

use std::collections::BTreeMap;

use web_sys::{CanvasRenderingContext2d, CssStyleDeclaration};

use crate::view_model::canvas::{Paint, Rgb};

/// The colours that have been read, each in the form in which a context returns it.
pub(super) struct Palette {
    context: CanvasRenderingContext2d,
    style: CssStyleDeclaration,
    colours: BTreeMap<Paint, String>,
    /// The colour of the page's text, if it is not the theme's ink.
    foreign_ink: Option<String>,
    halo: String,
}

impl Palette {
    /// The palette of the canvas that has this context and this computed style.
    pub(super) fn new(context: CanvasRenderingContext2d, style: CssStyleDeclaration) -> Self {
        let [text, ink, paper] = ["color", &Paint::INK.token(), &Paint::PAPER.token()]
            .map(|property| read(&context, &style, property));
        let halo = Rgb::parse(&text).map(|text| text.halo(Rgb::parse(&paper)).to_string());
        let (foreign_ink, halo) = ((text != ink).then_some(text), halo.unwrap_or(paper));
        Self { context, style, colours: BTreeMap::new(), foreign_ink, halo }
    }

    /// The colour of a paint. This may change the context's stroke style.
    pub(super) fn colour(&mut self, paint: Paint) -> &str {
        match &self.foreign_ink {
            Some(ink) if paint.needs_paper() => ink,
            _ => self
                .colours
                .entry(paint)
                .or_insert_with(|| read(&self.context, &self.style, &paint.token())),
        }
    }

    /// The colour of the halo around a figure of this paint; `None` if the figure needs no halo.
    pub(super) fn halo(&self, paint: Paint) -> Option<&str> {
        paint.needs_paper().then_some(&self.halo)
    }
}

/// The colour that a property has. The context converts every spelling of a colour to one form.
fn read(context: &CanvasRenderingContext2d, style: &CssStyleDeclaration, property: &str) -> String {
    context.set_stroke_style_str(style.get_property_value(property).unwrap_or_default().trim());
    context.stroke_style().as_string().unwrap_or_default()
}

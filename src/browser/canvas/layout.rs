//! Reads from the document where the style sheet has put the parts that the canvas draws.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlCanvasElement};

use super::palette::PROBES;
use crate::browser;
use crate::view_model::canvas::{Area, Drawable, Manner, Slot};

/// The places on a page, in pixels of the screen from the corner of the canvas's offset parent.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Layout {
    pub(super) slots: Vec<Slot>,
    /// The area of the canvas.
    pub(super) cover: Area,
    pub(super) pixel_ratio: f64,
    /// The values of the [`PROBES`]. A dark mode may change them at any time, and no event says so.
    probes: [String; 2],
}

impl Layout {
    /// The slots in the parent of a canvas; `None` if the canvas is not displayed.
    pub(super) fn around(canvas: &HtmlCanvasElement) -> Option<Self> {
        let window = browser::window();
        let page = canvas.offset_parent()?;
        let corner = page.get_bounding_client_rect();
        let pixel_ratio = window.device_pixel_ratio();
        let (x, y) = (corner.left(), corner.top());
        let area_of = |element: &Element| {
            let it = element.get_bounding_client_rect();
            let edges = [it.left() - x, it.top() - y, it.right() - x, it.bottom() - y];
            let [left, top, right, bottom] = edges.map(|edge| edge * pixel_ratio);
            Area { left, top, right, bottom }
        };
        let slot = |element: Element| {
            let area =
                Some(area_of(&element)).filter(|it| it.width() > 0.0 && it.height() > 0.0)?;
            let part = Drawable::parse(&element.get_attribute("data-draws")?)?;
            let style = window.get_computed_style(&element).ok()??;
            let manner = match style.get_property_value("--drawn").ok()?.trim() {
                "compact" => Manner::Compact,
                "large" => Manner::Large,
                "upside-down" => Manner::UpsideDown,
                _ => Manner::Usual,
            };
            let call =
                if matches!(part, Drawable::Lane(_)) { element.text_content() } else { None };
            Some(Slot { part, area, pixel_ratio, manner, call: call.unwrap_or_default() })
        };
        let elements = canvas.parent_element()?.query_selector_all("[data-draws]").ok()?;
        let slots =
            (0..elements.length()).filter_map(|at| slot(elements.item(at)?.unchecked_into()));
        let slots: Vec<Slot> = slots.collect();
        let style = window.get_computed_style(canvas).ok()??;
        let probes = PROBES.map(|property| style.get_property_value(property).unwrap_or_default());
        Some(Self { cover: Slot::cover(&slots, area_of(&page)), slots, pixel_ratio, probes })
    }

    /// Whether a painter that was made for the `other` layout can paint this one.
    pub(super) fn suits_painter_of(&self, other: &Self) -> bool {
        (self.cover, self.pixel_ratio, &self.probes)
            == (other.cover, other.pixel_ratio, &other.probes)
    }

    /// Lays a canvas over the slots, with one of its pixels on each of the screen's. This clears it.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "whole pixels")]
    pub(super) fn place(&self, canvas: &HtmlCanvasElement) {
        let Area { left, top, .. } = self.cover;
        let width = self.cover.width();
        let height = self.cover.height();
        canvas.set_width(width as u32);
        canvas.set_height(height as u32);
        for (name, pixels) in [("left", left), ("top", top), ("width", width), ("height", height)] {
            // `set_property` throws only for a computed style.
            let _ = canvas.style().set_property(name, &format!("{}px", pixels / self.pixel_ratio));
        }
    }
}

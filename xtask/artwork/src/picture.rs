//! The list of pictures ([`PICTURES`]) and how each is rendered from its drawing.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use resvg::{
    tiny_skia::{Color, Pixmap, Transform},
    usvg::{Options, Tree},
};

/// The root of the repository. All paths are relative to it.
const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// The background colour of `icon.svg`: red, green, blue.
const BACKGROUND: (u8, u8, u8) = (0x2c, 0x2a, 0x6b);

/// The diameter of a maskable icon's safe zone as a fraction of its width. A launcher may cut off
/// everything outside of this circle (<https://www.w3.org/TR/appmanifest/#icon-masks>).
const MASKABLE_SAFE_ZONE: f32 = 0.8;

/// The same for iOS, which only rounds the corners.
const APPLE_SAFE_ZONE: f32 = 0.92;

/// All pictures.
pub(crate) const PICTURES: [Picture; 5] = [
    icon("static/icons/icon-192.png", 192, Margin::Own),
    icon("static/icons/icon-512.png", 512, Margin::Own),
    icon("static/icons/maskable-512.png", 512, Margin::Background(MASKABLE_SAFE_ZONE)),
    icon("static/icons/apple-touch-180.png", 180, Margin::Background(APPLE_SAFE_ZONE)),
    Picture {
        drawing: "xtask/artwork/preview.svg",
        file: "static/preview.png",
        // The size that social networks and messengers show uncropped (<https://ogp.me>).
        width: 1_200,
        height: 630,
        margin: Margin::Own,
    },
];

/// A picture and the drawing that it is rendered from.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Picture {
    /// The path of the SVG file.
    drawing: &'static str,
    /// The path of the PNG file.
    file: &'static str,
    /// In pixels.
    width: u32,
    /// In pixels.
    height: u32,
    margin: Margin,
}

/// The space around the drawing.
#[derive(Clone, Copy, Debug)]
enum Margin {
    /// None besides the drawing's own.
    Own,
    /// The background colour fills the picture; the drawing takes this fraction of its width and
    /// height.
    Background(f32),
}

const fn icon(file: &'static str, side: u32, margin: Margin) -> Picture {
    Picture { drawing: "static/icon.svg", file, width: side, height: side, margin }
}

impl Picture {
    /// The path of the PNG file, relative to the repository's root.
    pub(crate) const fn name(&self) -> &'static str {
        self.file
    }

    /// The absolute path of the PNG file.
    pub(crate) fn path(&self) -> PathBuf {
        Path::new(ROOT).join(self.file)
    }

    /// Renders the drawing.
    ///
    /// # Errors
    ///
    /// If the drawing is missing or not an SVG.
    pub(crate) fn render(&self) -> Result<Pixmap> {
        let file = Path::new(ROOT).join(self.drawing);
        let svg = fs::read(&file).with_context(|| format!("can't read {}", file.display()))?;
        let tree = Tree::from_data(&svg, &Options::default())
            .with_context(|| format!("{} is not an SVG", file.display()))?;
        let mut pixmap = Pixmap::new(self.width, self.height).context("a picture has a size")?;
        let fraction = match self.margin {
            Margin::Own => 1.0,
            Margin::Background(fraction) => {
                let (red, green, blue) = BACKGROUND;
                pixmap.fill(Color::from_rgba8(red, green, blue, u8::MAX));
                fraction
            }
        };
        resvg::render(&tree, self.placement(&tree, fraction), &mut pixmap.as_mut());
        Ok(pixmap)
    }

    /// Scales the drawing to this fraction of the picture's width and height and centres it.
    fn placement(&self, tree: &Tree, fraction: f32) -> Transform {
        let size = pixmap_size(self.width, self.height);
        let scale = |pixels: f32, units: f32| pixels * fraction / units;
        let border = |pixels: f32| pixels * (1.0 - fraction) / 2.0;
        Transform::from_scale(
            scale(size.0, tree.size().width()),
            scale(size.1, tree.size().height()),
        )
        .post_translate(border(size.0), border(size.1))
    }
}

#[expect(clippy::cast_precision_loss, reason = "pictures have far fewer than 2^24 pixels a side")]
fn pixmap_size(width: u32, height: u32) -> (f32, f32) {
    (width as f32, height as f32)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The tolerated difference of a channel's value, since processors round differently.
    const ROUNDING: u8 = 2;

    #[test]
    fn the_committed_pictures_match_the_drawings() {
        for picture in PICTURES {
            let rendered = picture.render().unwrap();
            let committed = Pixmap::load_png(picture.path()).unwrap();
            assert_eq!(
                (committed.width(), committed.height()),
                (rendered.width(), rendered.height())
            );
            let pairs = committed.data().iter().zip(rendered.data());
            let differing = pairs.filter(|(a, b)| a.abs_diff(**b) > ROUNDING).count();
            assert_eq!(differing, 0, "{}: run `cargo xtask icons`", picture.file);
        }
    }

    #[test]
    fn a_maskable_icon_is_background_outside_of_its_safe_zone() {
        let maskable = PICTURES.iter().find(|picture| picture.file.contains("maskable")).unwrap();
        let pixmap = maskable.render().unwrap();
        let (width, height) = pixmap_size(pixmap.width(), pixmap.height());
        let (red, green, blue) = BACKGROUND;
        for (index, pixel) in pixmap.pixels().iter().enumerate() {
            let index = u32::try_from(index).unwrap();
            let (x, y) = pixmap_size(index % pixmap.width(), index / pixmap.width());
            let from_centre = (x + 0.5 - width / 2.0).hypot(y + 0.5 - height / 2.0);
            if from_centre > MASKABLE_SAFE_ZONE * width / 2.0 {
                let colour = pixel.demultiply();
                let colour = [colour.red(), colour.green(), colour.blue(), colour.alpha()];
                assert_eq!(colour, [red, green, blue, u8::MAX], "{x}, {y}");
            }
        }
    }
}

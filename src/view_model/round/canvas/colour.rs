//! Colours as a 2D context reports them, and the halo that keeps a figure visible on any background.

use core::fmt;

/// The least contrast between a figure and its halo. Contrasts multiply, so one of the two colours then has a contrast
/// of 3 : 1 with every background.
const HALO_CONTRAST: f64 = 9.0;

/// A colour of sRGB, without its opacity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rgb([u8; 3]);

impl Rgb {
    const BLACK: Self = Self([0; 3]);
    const WHITE: Self = Self([255; 3]);

    /// Reads `#rrggbb` or `rgba(r, g, b, a)`, the two forms in which a context returns a colour of sRGB.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        if let Some(digits) = text.strip_prefix('#').filter(|digits| digits.len() == 6) {
            let [_, red, green, blue] = u32::from_str_radix(digits, 16).ok()?.to_be_bytes();
            return Some(Self([red, green, blue]));
        }
        let mut parts = text.strip_prefix("rgba(")?.split(',').map(|part| part.trim().parse().ok());
        Some(Self([parts.next()??, parts.next()??, parts.next()??]))
    }

    /// The colour of the halo around a figure of this colour: `paper` if the two differ enough, and otherwise black or
    /// white.
    pub(crate) fn halo(self, paper: Option<Self>) -> Self {
        let opposite = if self.is_dark() { Self::WHITE } else { Self::BLACK };
        paper.filter(|&paper| self.contrast(paper) >= HALO_CONTRAST).unwrap_or(opposite)
    }

    /// Whether white stands out more from this colour than black does.
    pub(crate) fn is_dark(self) -> bool {
        self.contrast(Self::WHITE) > self.contrast(Self::BLACK)
    }

    /// The contrast ratio of WCAG 2.2, from 1 to 21.
    fn contrast(self, other: Self) -> f64 {
        let [one, other] = [self, other].map(|colour| colour.luminance() + 0.05);
        one.max(other) / one.min(other)
    }

    fn luminance(self) -> f64 {
        let [red, green, blue] = self.0.map(|channel| {
            let x = f64::from(channel) / 255.0;
            // This cubic is within 0.002 of the curve of sRGB. `powf` would add kilobytes to the download.
            x * (0.0125 + x * (0.6822 + x * 0.3053))
        });
        0.2126 * red + 0.7152 * green + 0.0722 * blue
    }
}

impl fmt::Display for Rgb {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [red, green, blue] = self.0;
        write!(out, "#{red:02x}{green:02x}{blue:02x}")
    }
}

/// The invisible form of a colour that a context has returned. A gradient to plain `transparent` passes through grey,
/// so that is only the last resort.
pub(crate) fn invisible(colour: &str) -> String {
    Rgb::parse(colour).map_or_else(|| "transparent".into(), |rgb| format!("{rgb}00"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_translucent_colour_fades_out_too() {
        assert_eq!(invisible("#f5b829"), "#f5b82900");
        assert_eq!(invisible("rgba(5, 0, 73, 0.8)"), "#05004900");
        assert_eq!(invisible("color(display-p3 1 0 0)"), "transparent");
    }

    #[test]
    fn the_ink_or_its_halo_stands_out_from_every_background() {
        let [light, dark] = ["#f8f3e9", "#16151f"].map(Rgb::parse);
        // The inks of both themes, and one that an extension has made of them.
        for ink in ["#1e1c2a", "#f4f0e8", "#d6d3cd"].map(|ink| Rgb::parse(ink).unwrap()) {
            for halo in [light, dark, None].map(|paper| ink.halo(paper)) {
                for background in (0..=255).map(|grey| Rgb([grey; 3])) {
                    let contrast = ink.contrast(background).max(halo.contrast(background));
                    assert!(contrast >= 3.0, "{ink} in {halo} on {background}: {contrast}");
                }
            }
        }
    }

    #[test]
    fn on_the_themes_own_paper_a_halo_has_the_colour_of_the_paper() {
        let [ink, paper] = ["#1e1c2a", "#f8f3e9"].map(|it| Rgb::parse(it).unwrap());
        assert_eq!(ink.halo(Some(paper)), paper);
        assert_eq!(paper.halo(Some(ink)), ink);
        assert!((Rgb([0x76; 3]).contrast(Rgb::WHITE) - 4.54).abs() < 0.03, "the grey of WCAG");
    }
}

//! Estimates how wide a text is, so that it can be sized to fit its place without a layout of the page.

/// The width of one line in font sizes. The estimate is rather too large than too small.
pub(crate) fn text_width(text: &str) -> f64 {
    f64::from(text.chars().map(hundredths).sum::<u32>()) / 100.0
}

const fn hundredths(letter: char) -> u32 {
    match letter {
        // Combining accents, and the marks around a name that is written from right to left.
        '\u{300}'..='\u{36f}' | '\u{2068}' | '\u{2069}' => 0,
        ' ' | '\u{202f}' | '.' | ',' | '·' | 'I' | 'i' | 'j' | 'l' => 28,
        'f' | 'r' | 't' | '(' | ')' | '-' => 45,
        'm' | 'w' => 85,
        'M' | 'W' => 100,
        'a'..='z' | '0'..='9' | 'ß'..='ÿ' => 59,
        // Capitals, and other alphabets.
        ..'\u{1100}' => 76,
        // East Asian scripts, and emoji.
        _ => 125,
    }
}

//! Many long texts, which make a kept room fill several pieces. They are only added and overwritten.

use delta_crdt::{List, Register};
use practice::random::Rng;

pub(super) type Archive = List<Register<String>>;

/// With so many, the archive fills four pieces.
const MAX_TEXTS: usize = 60;

const TEXT_BYTES: usize = 1_000;

/// Sometimes overwrites a text, or adds more than a piece holds.
pub(super) fn edit(archive: &mut Archive, number: usize, rng: &mut Rng) {
    let text = || format!("{number:<TEXT_BYTES$}");
    let chosen = archive.ids().nth(rng.index(MAX_TEXTS));
    match chosen {
        Some(id) if rng.percent(20) => archive[id].set(text()),
        None if rng.percent(5) => archive.extend((0..MAX_TEXTS / 3).map(|_| text().into())),
        _ => {}
    }
}

pub(super) fn check(archive: &Archive) -> Result<(), String> {
    if archive.iter().any(|(_, text)| text.get().is_empty()) {
        return Err("has lost a text of the archive".into());
    }
    Ok(())
}

//! The person's preferences for all games: the language, whether the page plays sounds and shows
//! reactions, and which keys count besides the arrows.

use crate::browser::address;
use crate::browser::language::{self, OfferedLanguage};
use crate::browser::sound;
use crate::browser::spawn;
use crate::browser::storage::Memory;
use crate::text::{self, Language};

const LANGUAGE_KEY: &str = "seesaw.language";

/// The key is present if sounds are wanted.
const SOUNDS_KEY: &str = "seesaw.sounds";

/// The key is present if a big screen is to be silent.
const QUIET_DISPLAY_KEY: &str = "seesaw.quiet-display";

/// The key is present once sounds were offered.
const SOUNDS_OFFERED_KEY: &str = "seesaw.sounds-offered";

/// The key is present if no reactions are wanted.
const NO_REACTIONS_KEY: &str = "seesaw.no-reactions";

/// The key is present if the keys A and D and gamepads are wanted.
const EXTRA_KEYS_KEY: &str = "seesaw.letters";

/// The key is present if Space and Enter are to press the two sides in turn.
const ONE_KEY_KEY: &str = "seesaw.one-key";

/// Registers the page's languages and selects one: the person's choice, else the browser's first preference on offer,
/// else English. Calls `done` when the language is set or has failed to load. Call this once, when the app starts.
pub(crate) fn apply_language(done: impl FnOnce() + 'static) {
    for OfferedLanguage { code, name, file } in language::offered() {
        text::offer(code, name, file);
    }
    let language = chosen_language().or_else(preferred_language);
    set_language(language.unwrap_or_else(text::current_language), done);
}

/// Sets the page's language and stores the choice. Calls `done` when the language is set or has failed to load.
pub(crate) fn choose_language(language: &'static Language, done: impl FnOnce() + 'static) {
    Memory::Person.save(LANGUAGE_KEY, language.code);
    set_language(language, done);
}

/// Whether the page plays sounds. They are on by default on a big screen, and off by default elsewhere.
#[must_use]
pub(crate) fn wants_sounds() -> bool {
    if address::is_display() {
        return Memory::Person.load(QUIET_DISPLAY_KEY).is_none();
    }
    Memory::Person.load(SOUNDS_KEY).is_some()
}

/// Whether sounds are still to be offered: the person has neither chosen, nor begun a match after the offer.
#[must_use]
pub(crate) fn is_sound_offer_due() -> bool {
    !wants_sounds() && Memory::Person.load(SOUNDS_OFFERED_KEY).is_none()
}

/// Notes that sounds were offered.
pub(crate) fn close_sound_offer() {
    mark(SOUNDS_OFFERED_KEY, true);
}

/// Turns sounds on or off, on later visits too. To be called within a gesture, as
/// [`sound::unlock`] is.
pub(crate) fn choose_sounds(wanted: bool) {
    if address::is_display() {
        mark(QUIET_DISPLAY_KEY, !wanted);
    } else {
        mark(SOUNDS_KEY, wanted);
        close_sound_offer();
    }
    if wanted { sound::unlock() } else { sound::suspend() }
}

/// Whether the page shows the reactions of players; it does until the person turns them off.
#[must_use]
pub(crate) fn wants_reactions() -> bool {
    Memory::Person.load(NO_REACTIONS_KEY).is_none()
}

/// Turns the reactions on or off, on later visits too.
pub(crate) fn choose_reactions(wanted: bool) {
    mark(NO_REACTIONS_KEY, !wanted);
}

/// Whether the keys A and D and the buttons of gamepads count like ← and →; they do not until the person
/// turns them on.
#[must_use]
pub(crate) fn wants_extra_keys() -> bool {
    Memory::Person.load(EXTRA_KEYS_KEY).is_some()
}

/// Lets the keys A and D and gamepads count or not, on later visits too.
pub(crate) fn choose_extra_keys(wanted: bool) {
    mark(EXTRA_KEYS_KEY, wanted);
}

/// Whether Space and Enter press the two sides in turn; they do not until the person turns that on.
#[must_use]
pub(crate) fn wants_one_key() -> bool {
    Memory::Person.load(ONE_KEY_KEY).is_some()
}

/// Lets Space and Enter press the two sides or not, on later visits too.
pub(crate) fn choose_one_key(wanted: bool) {
    mark(ONE_KEY_KEY, wanted);
}

/// Prepares the audio if sounds are wanted. To be called within a gesture, as [`sound::unlock`] is.
pub(crate) fn unlock_sounds() {
    if wants_sounds() {
        sound::unlock();
    }
}

/// Stores a flag as the presence or absence of `key`.
fn mark(key: &str, is_marked: bool) {
    if is_marked {
        Memory::Person.save(key, "");
    } else {
        Memory::Person.forget(key);
    }
}

/// The language that the person chose.
fn chosen_language() -> Option<&'static Language> {
    Memory::Person.load(LANGUAGE_KEY).as_deref().and_then(text::language_of_tag)
}

fn preferred_language() -> Option<&'static Language> {
    language::preferred().find_map(|tag| text::language_of_tag(&tag))
}

fn set_language(language: &'static Language, done: impl FnOnce() + 'static) {
    spawn(async move {
        if !language.is_loaded()
            && let Some(file) = language.catalogue
            && let Some(strings) = language::fetch_strings(file).await
        {
            language.load(strings);
        }
        // The person may have chosen another language while the strings were loading.
        if chosen_language().is_none_or(|chosen| chosen == language) {
            text::set_language(language);
            language::mark_page(text::current_language().code);
        }
        done();
    });
}

//! The name that the app has made up for the visitors of this device who type none.

use seesaw_protocol::name::Name;

use crate::browser::random;
use crate::browser::storage::Memory;
use crate::text;

const KEY: &str = "seesaw.suggested-name";

/// The suggested name. If there is none yet, makes one up that differs from the `typed` name, whose scores must stay
/// its own.
pub(super) fn besides(typed: Option<&Name>) -> Name {
    if let Some(name) = Memory::Person.load(KEY).and_then(|text| Name::clean(&text).ok()) {
        return name;
    }
    let name = make_up(&|name| Some(name) == typed);
    Memory::Person.save(KEY, name.as_str());
    name
}

/// A random name that is not one of a few taken names.
pub(super) fn make_up(is_taken: &dyn Fn(&Name) -> bool) -> Name {
    let words = text::current_language().words();
    let mut bits = random::bits();
    loop {
        let name = text::suggested_name(words, bits);
        if !is_taken(&name) {
            return name;
        }
        bits = bits.wrapping_add(1);
    }
}

/// Whether the app has made this name up. Otherwise a person has typed it.
pub(super) fn is(name: &Name) -> bool {
    Memory::Person.load(KEY).as_deref() == Some(name.as_str())
}

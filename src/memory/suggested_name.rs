//! The name that the app has made up for the visitors of this device who type none.

use protocol::name::Name;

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
    let (words, bits) = (text::current_language().words(), random::bits());
    let [one, other] = [bits, bits ^ 1].map(|bits| text::suggested_name(words, bits));
    let name = if Some(&one) == typed { other } else { one };
    Memory::Person.save(KEY, name.as_str());
    name
}

/// Whether the app has made this name up. Otherwise a person has typed it.
pub(super) fn is(name: &Name) -> bool {
    Memory::Person.load(KEY).as_deref() == Some(name.as_str())
}

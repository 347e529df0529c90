//! Short notes about a game or a player, which all tabs of the browser can read.

use crate::browser::storage::Memory;

/// The maximum number of notes of one kind. A tab that is killed leaves its note behind, so a new note replaces the
/// oldest.
const MAX_NOTES: usize = 16;

/// One kind of note, with its key in the storage. The stored value has a line `SUBJECT TEXT` for each note.
#[derive(Clone, Copy)]
pub(crate) struct SharedNotes(&'static str);

/// For each game whose lobby is hosted in a tab of this browser: the host's name.
pub(crate) const HOSTED_LOBBIES: SharedNotes = SharedNotes("seesaw.hosted-lobbies");

/// An empty note for the token of each player who has joined beside another player of this browser. Such a player's name
/// and colour are not those of the device.
pub(crate) const SECOND_PLAYERS: SharedNotes = SharedNotes("seesaw.second-players");

/// A note for the token of each player who was [removed or given up](super::former_players).
pub(super) const FORMER_PLAYERS: SharedNotes = SharedNotes("seesaw.former-players");

/// For each game from which a player of this browser was removed: the newest invitation that the browser has had.
pub(super) const LINKS_AFTER_REMOVAL: SharedNotes = SharedNotes("seesaw.links-after-removal");

impl SharedNotes {
    pub(crate) fn about(self, subject: &str) -> Option<String> {
        Memory::Person.load(self.0)?.lines().find_map(|line| text_of(line, subject)).map(Into::into)
    }

    /// The texts of all notes, the newest first.
    pub(crate) fn texts(self) -> Vec<String> {
        let notes = Memory::Person.load(self.0).unwrap_or_default();
        notes.lines().filter_map(|line| Some(line.split_once(' ')?.1.to_owned())).collect()
    }

    /// Replaces the note about a subject, or removes it if `text` is `None`.
    pub(crate) fn set(self, subject: &str, text: Option<&str>) {
        let old = Memory::Person.load(self.0).unwrap_or_default();
        let mut new = text.map(|text| format!("{subject} {text}\n")).unwrap_or_default();
        for line in old.lines().filter(|line| text_of(line, subject).is_none()).take(MAX_NOTES - 1)
        {
            new.extend([line, "\n"]);
        }
        Memory::Person.save(self.0, &new);
    }
}

fn text_of<'line>(line: &'line str, subject: &str) -> Option<&'line str> {
    line.strip_prefix(subject)?.strip_prefix(' ')
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    #[wasm_bindgen_test]
    fn the_notes_of_version_0_1_7_are_read() {
        let game = "j2wvdwte21rn";
        let token = "020bnds75jjk38ybcvcsks0qhw";
        Memory::Person.save("seesaw.hosted-lobbies", &format!("{game} Ana B\n"));
        Memory::Person.save("seesaw.second-players", &format!("{token} \n"));
        assert_eq!(HOSTED_LOBBIES.about(game).as_deref(), Some("Ana B"));
        assert_eq!(SECOND_PLAYERS.about(token).as_deref(), Some(""));
    }

    #[wasm_bindgen_test]
    fn each_subject_has_its_own_note_and_the_oldest_gives_way() {
        let notes = SharedNotes("seesaw.test-notes");
        (0..=MAX_NOTES).for_each(|subject| notes.set(&subject.to_string(), Some("Ana B")));
        notes.set("1", None);
        notes.set("2", Some(""));
        let expected = [None, None, Some(String::new()), Some("Ana B".into())];
        assert_eq!(["0", "1", "2", "10"].map(|subject| notes.about(subject)), expected);
        Memory::Person.forget(notes.0);
    }
}

//! Backups know their room. The rules of a restore are tested in `delta-crdt`.

use seesaw_proof::key::Secret;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::{Invitation, InviteCode};

use super::keeping::{MemoryStore, Tab};
use super::*;

const INVITATION: Invitation = Invitation {
    room: RoomId::from_random(0x1234_5678_9abc_def0),
    code: InviteCode::from_random(7),
};

/// A page of a room that is not kept, with nobody else in it.
fn alone(invitation: Invitation, application: &str, secret: u8) -> Tab {
    let config = Config { invitation, ..config(5, Opening::Join) };
    let setup = Setup { link_secret: Some(Secret([secret; 32])), ..Setup::default() };
    let now = Instant::default();
    let session = Session::open(config, application, &setup, now);
    Tab { session, now, device: MemoryStore::default() }
}

#[test]
fn a_restore_after_the_server_has_lost_the_room_spares_the_later_work() {
    let server = &mut MemoryStore::default();
    let mut laptop = Tab::new(1, server);
    laptop.add("tea", server);
    laptop.add("jam", server);
    let backup = laptop.session.backup();
    laptop.edit(|words| {
        let [tea, jam] = Vec::from_iter(words.ids())[..] else { panic!("there are two words") };
        words[tea].set("mate".into());
        words.remove(jam);
    });
    laptop.pass(SECOND, server);

    let server = &mut MemoryStore::default();
    let mut phone = Tab::new(2, server);
    phone.session.restore(phone.now, &backup).unwrap();
    phone.pass(SECOND, server);
    assert_eq!(Tab::new(3, server).words(), ["tea", "jam"]);

    let laptop: Tab = Tab::open(4, laptop.device, server);
    assert_eq!(laptop.words(), ["mate"]);
}

#[test]
fn the_backup_of_a_room_that_merges_have_made_too_large_for_edits_fills_a_new_room() {
    let server = &mut MemoryStore::default();
    for mut tab in [1, 2].map(|number| Tab::new(number, server)) {
        tab.add(&"x".repeat(STATE_BYTES / 2), server);
        tab.pass(10 * SECOND, server);
    }
    let backup = Tab::new(3, server).session.backup();
    assert!(backup.len() > STATE_BYTES);
    let mut new = alone(INVITATION, "test", 0);

    new.session.restore(new.now, &backup).unwrap();
    assert_eq!(new.words().len(), 2);

    new.session.revert(new.now, Direction::Undo).unwrap();
    assert_eq!(new.words().len(), 0);
    new.session.revert(new.now, Direction::Redo).unwrap();
    assert_eq!(new.words().len(), 2);
}

#[test]
fn a_restore_that_changes_nothing_tells_the_page_that_it_has_a_step_to_undo() {
    let mut tab = alone(INVITATION, "test", 0);
    let version = tab.session.version();

    tab.session.restore(tab.now, &tab.session.backup()).unwrap();

    assert!(tab.session.can_revert(Direction::Undo));
    assert!(tab.session.version() > version);
}

#[test]
fn a_page_learns_that_its_history_was_cleared_and_keeps_the_restored_rows() {
    let mut old = alone(INVITATION, "other", 0);
    old.edit(|words| _ = words.push("tea".into()));
    let mut new = alone(INVITATION, "test", 0);
    new.session.restore(new.now, &old.session.backup()).unwrap();
    let version = new.session.version();

    new.session.clear_history();

    assert!(new.session.version() > version);
    assert_eq!(new.session.revert(new.now, Direction::Undo), Ok(false));
    assert_eq!(new.words(), ["tea"]);
}

/// If this hash changed, a room would take its stored backups for those of another room.
#[test]
fn a_backup_names_its_room_by_a_lasting_hash_of_its_invitation_application_and_secret() {
    let hash = |invitation, application, secret| {
        let backup = alone(invitation, application, secret).session.backup();
        u128::from_be_bytes(backup[29..45].try_into().unwrap())
    };
    let own = hash(INVITATION, "test", 0);

    assert_eq!(own, 0xd5cc_6a46_6691_b74d_13ef_23dc_3e8a_23c3);
    assert_ne!(own, hash(Invitation { room: RoomId::from_random(1), ..INVITATION }, "test", 0));
    assert_ne!(own, hash(Invitation::public(INVITATION.room), "test", 0));
    assert_ne!(own, hash(INVITATION, "other", 0));
    assert_ne!(own, hash(INVITATION, "test", 1));
}

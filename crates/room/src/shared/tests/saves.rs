//! What a page takes over from a saved session, and where its state comes from.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;

use super::*;
use crate::testing::ROOM;

lattice! {
    #[derive(Clone, Default, Serialize, Deserialize)]
    struct Wider {
        board: Board,
        title: Max<String>,
    }
}

fn saved_note() -> Option<Vec<u8>> {
    let mut script = Script::host(1);
    script.write(&note(0, 3)).unwrap();
    script.unload()
}

fn reloaded(saved: Option<Vec<u8>>) -> Config {
    Config { saved, incarnation: 1, ..config(0, Opening::Create) }
}

#[test]
fn a_saved_state_that_can_not_be_read_is_an_error() {
    let saved = saved_note().unwrap();
    assert!(is_readable::<Board>(&saved, ROOM));
    assert!(!is_readable::<Wider>(&saved, ROOM));

    let now = Instant::default();
    let mut wider = Session::<Shared<Wider>>::shared(reloaded(Some(saved.clone())), "test", now);
    assert_eq!(wider.poll_error(), Some(Error::Unreadable));
    assert_eq!(wider.poll_error(), None);

    let later_format = [&[saved[0] + 1], &saved[1..]].concat();
    for bytes in [&saved[..saved.len() - 1], &saved[..5], &later_format] {
        let mut page = Page::shared(reloaded(Some(bytes.into())), "test", now);
        assert_eq!(page.poll_error(), Some(Error::Unreadable));
        assert!(!is_readable::<Board>(bytes, ROOM));
    }
}

#[test]
fn a_first_visit_a_reload_and_a_session_of_another_room_are_no_error() {
    let elsewhere = Invitation::public(RoomId::from_random(1));
    for (config, state) in [
        (reloaded(None), Board::default()),
        (reloaded(saved_note()), note(0, 3)),
        (Config { invitation: elsewhere, ..reloaded(saved_note()) }, Board::default()),
    ] {
        let mut page = Page::shared(config, "test", Instant::default());

        assert_eq!(page.poll_error(), None);
        assert_eq!(page.state(), &state);
    }
}

#[test]
fn a_state_whose_key_is_gone_is_merged_under_a_new_key_and_is_in_every_save() {
    let config = Config { saved: saved_note(), ..config(5, Opening::Create) };
    let mut script = Script::new(config, true);
    assert_eq!(script.session.poll_error(), None);
    assert_eq!(script.session.state(), &note(0, 3));
    assert!(!script.room().role().is_host(), "the room may have a host already");

    script.input(Input::Unloading);
    let saves = Vec::from_iter(script.commands.iter().filter_map(|command| match command {
        Command::Save(bytes) => Some(bytes.ends_with(&frame::encode(&note(0, 3)))),
        _ => None,
    }));
    assert!(!saves.is_empty(), "{saves:?}");
    assert!(!saves.contains(&false), "{saves:?}");
}

#[test]
fn a_page_tells_a_room_that_it_created_from_one_in_which_nobody_is() {
    assert_eq!(Script::new(config(0, Opening::Create), true).session.origin(), Origin::Created);
    assert_eq!(Script::new(reloaded(None), true).session.origin(), Origin::Found);

    let mut friend = Script::new(config(1, Opening::Join), true);
    assert_eq!(friend.session.origin(), Origin::Searching);
    friend.pass(60 * SECOND);
    assert_eq!(friend.session.origin(), Origin::Missing);
    let link = friend.connect_guest(2);
    friend.delta(link, &Board::default());
    assert_eq!(friend.session.origin(), Origin::Found);
}

#[test]
fn a_page_saves_no_more_once_its_change_is_saved() {
    let mut script = Script::host(1);
    script.write(&note(0, 3)).unwrap();
    script.pass(2 * SECOND);
    script.clear();
    script.pass(9 * SECOND);
    assert_eq!(crate::count!(script.commands, Command::Save(_)), 0);
}

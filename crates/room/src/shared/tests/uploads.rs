//! A room that no page has open is sent to the server.

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::Refusal;

use super::keeping::{MemoryStore, Tab, Words};
use super::*;

fn upload(device: &mut MemoryStore, server: &mut MemoryStore) -> Result<(), Error> {
    let now = Instant::default();
    let mut upload = Upload::<Edited<Words>>::new(Secret([7; 32]), &Secret([8; 32]), now);
    while let Some((store, request)) = upload.next_request(now) {
        let memory = if store == Store::Device { &mut *device } else { &mut *server };
        upload.handle_response(now, memory.answer(request).unwrap())?;
    }
    Ok(())
}

/// The device of a page that has added "tea" online, and "jam" offline.
fn device_with_unsent_word(server: &mut MemoryStore) -> MemoryStore {
    let mut ana = Tab::new(1, server);
    ana.add("tea", server);
    server.is_down = true;
    ana.add("jam", server);
    server.is_down = false;
    ana.device
}

#[test]
fn an_upload_adds_what_the_server_lacks_and_a_second_one_writes_nothing() {
    let server = &mut MemoryStore::default();
    let device = &mut device_with_unsent_word(server);
    let mut ben = Tab::new(2, server);
    ben.edit(Words::clear);
    ben.pass(SECOND, server);

    assert_eq!(upload(device, server), Ok(()));
    assert_eq!(Tab::new(3, server).words(), ["jam"]);

    let written = server.written;
    assert_eq!(upload(device, server), Ok(()));
    assert_eq!(server.written, written);
}

#[test]
fn an_upload_that_the_server_refuses_fails() {
    let server = &mut MemoryStore::default();
    let device = &mut device_with_unsent_word(server);
    server.refusal = Some(Refusal::StoreFull);

    assert_eq!(upload(device, server), Err(Error::NotKept(Refusal::StoreFull)));
}

#[test]
fn an_upload_leaves_a_room_of_another_format_alone() {
    let server = &mut MemoryStore::default();
    let device = &mut device_with_unsent_word(server);
    device.pieces.insert([1; 16], vec![99; 40]);
    let before = server.pieces.clone();

    assert_eq!(upload(device, server), Err(Error::Unreadable));
    assert_eq!(server.pieces, before);
}

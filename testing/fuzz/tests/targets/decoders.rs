//! Every decoder: it accepts or refuses any bytes without a panic, and what it accepts stays the same
//! when it is encoded and decoded again.

use bolero::check;
use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer;
use seesaw_protocol::signalling::{Envelope, Payload};

/// Up to 512 bytes. Without a length the engine offers a handful at most when no fuzzer drives it.
fn bytes() -> impl bolero::ValueGenerator<Output = Vec<u8>> {
    bolero::produce::<Vec<u8>>().with().len(0..512_usize)
}

#[test]
fn peer_message() {
    check!().with_iterations(200_000).with_generator(bytes()).for_each(|bytes: &Vec<u8>| {
        if let Ok(message) = peer::decode(bytes) {
            let again = peer::encode(&message).expect("no longer than it was");
            assert_eq!(peer::decode(&again), Ok(message));
        }
        if let Ok(message) = game::message::decode(bytes) {
            let again = game::message::encode(&message).expect("it is short");
            assert_eq!(game::message::decode(&again), Ok(message));
        }
    });
}

#[test]
fn signalling_message() {
    check!().with_iterations(100_000).with_generator(bytes()).for_each(|bytes: &Vec<u8>| {
        if let Ok(envelope) = serde_json::from_slice::<Envelope<Payload>>(bytes) {
            let again = serde_json::to_vec(&envelope).expect("plain data");
            assert_eq!(serde_json::from_slice::<Envelope<Payload>>(&again).ok(), Some(envelope));
        }
    });
}

#[test]
fn ids_and_names() {
    check!().with_iterations(100_000).with_generator(bytes()).for_each(|bytes: &Vec<u8>| {
        let text = String::from_utf8_lossy(bytes);
        if let Ok(address) = text.parse::<Address>() {
            assert_eq!(address.to_string().parse(), Ok(address));
        }
        let _ = (text.parse::<RoomId>(), text.parse::<PlayerId>());
        if let Ok(name) = Name::clean(&text) {
            for form in [name.as_str().to_owned(), name.to_string()] {
                assert_eq!(Name::clean(&form).as_ref(), Ok(&name), "cleaning changes no name");
                assert_eq!(Name::try_from(form).as_ref(), Ok(&name), "a cleaned name is clean");
            }
        }
    });
}

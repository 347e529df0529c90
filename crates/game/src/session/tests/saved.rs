//! The sessions that released versions have saved.

use alloc::vec::Vec;

use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_room::Saved;

/// Ana's page of version 0.1.0 saved it on the podium, after a round against Ben.
#[test]
fn a_session_in_format_14_opens_whole() {
    let bytes = include_bytes!("../../../tests/released/session-14.bin");
    let (_, game, ana) = postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).expect("its head");

    let saved = Saved::decode(bytes, game, ana).expect("every released format is read");

    let name = |player| saved.state.profiles.iter().find(|(of, _)| *of == player);
    let counts = saved.state.rounds.iter().flat_map(|round| &round.counts);
    let counts = counts.map(|count| {
        let (_, stamped) = name(count.replica.player).expect("each player has a profile");
        (stamped.profile.name.as_str(), count.positive, count.negative)
    });
    let mut counts: Vec<_> = counts.collect();
    counts.sort_unstable();
    assert_eq!(counts, [("Ana", 7, 7), ("Ben", 4, 4)]);
    assert_eq!(saved.state.claim.map(|claim| claim.term.host.player), Some(ana));
    assert_eq!(saved.state.members.len(), 2);
    assert_eq!(saved.presence.len(), 2);
    assert!(saved.followed.is_empty());
}

/// The session of the test above, in which Ben has hosted too.
#[test]
fn a_session_in_format_15_opens_whole() {
    let bytes = include_bytes!("../../../tests/released/session-15.bin");
    let (_, game, ana) = postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).expect("its head");
    let older = include_bytes!("../../../tests/released/session-14.bin");
    let older = Saved::decode(older, game, ana).expect("every released format is read");
    let followed = older.presence.iter().copied().filter(|&it| it != ana).collect();
    let mut expected = older;
    expected.format = 15;
    expected.followed = followed;
    assert_eq!(Saved::decode(bytes, game, ana), Some(expected));
}

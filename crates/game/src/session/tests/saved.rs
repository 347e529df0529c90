//! What a saved session brings back, also if a released version has saved it.

use alloc::vec::Vec;

use ed25519_dalek::{Signature, VerifyingKey};
use seesaw_proof::key::SignedBy;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_room::{Command, Config, Input, Opening, Saved};

use super::{Play, ROUND, Script, config, replica};
use crate::{Direction, GameState};

use crate::session::saved;
use crate::stage::Stage;

/// A saved session in the present format, and its player.
fn open(bytes: &[u8]) -> (Saved, PlayerId) {
    let (_, room, player) =
        postcard::from_bytes::<(u32, RoomId, PlayerId)>(bytes).expect("its head");
    let saved = Saved::decode(&saved::upgrade(bytes.to_vec()), room, player);
    (saved.expect("every released format is read"), player)
}

/// Ana's page of version 0.1.0 saved it on the podium, after a round against Ben.
#[test]
fn a_session_in_format_14_opens_whole() {
    let bytes = include_bytes!("../../../tests/released/session-14.bin");

    let (saved, ana) = open(bytes);

    let (state, _) = saved::decode(&saved);
    let name = |player| saved.state.profiles.iter().find(|(of, _)| *of == player);
    let counts = state.rounds.iter().flat_map(|round| &round.counts);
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
    assert!(matches!(state.stage.map(|record| record.stage), Some(Stage::Podium { last: 1 })));
}

/// Peers check the signatures of the profiles that a page passes on after its reload.
#[test]
fn the_profiles_of_a_session_in_format_14_keep_their_signatures() {
    let (saved, _) = open(include_bytes!("../../../tests/released/session-14.bin"));

    assert_eq!(saved.state.profiles.len(), 2);
    for (player, profile) in &saved.state.profiles {
        let SignedBy { key, signature } = profile.signed_by.expect("a saved profile is signed");
        let key = VerifyingKey::try_from(key.as_bytes()).expect("an Ed25519 key");
        let signature = Signature::from_slice(signature.as_bytes()).expect("it has 64 bytes");
        assert!(key.verify_strict(profile.statement(*player).as_bytes(), &signature).is_ok());
    }
}

/// The session of the test above, in which Ben has hosted too.
#[test]
fn a_session_in_format_15_opens_whole() {
    let (mut expected, ana) = open(include_bytes!("../../../tests/released/session-14.bin"));
    expected.followed = expected.presence.iter().copied().filter(|&it| it != ana).collect();

    let (saved, _) = open(include_bytes!("../../../tests/released/session-15.bin"));

    assert_eq!(saved, expected);
}

/// A slow page may wait for its signature for a whole round.
#[test]
fn presses_survive_a_reload_before_their_commitment_is_signed() {
    let mut script = Script::guest(1, 2);
    script.signs = false;
    let mut script = script.in_round();
    for direction in [Direction::Left, Direction::Right, Direction::Right] {
        script.press(direction);
    }
    script.input(Input::Unloading);

    let reloaded = reload(&script, 1);

    let mut host = GameState::default();
    let _ = host.merge(&reloaded.session.state().whole());
    assert_eq!(host.count(ROUND, replica(1)), (2, 1));
}

/// The next page of player `me`, with what the script's session has saved last.
fn reload(script: &Script, me: u64) -> Script {
    let saved = script.commands.iter().rev().find_map(|command| match command {
        Command::Save(bytes) => Some(bytes.clone()),
        _ => None,
    });
    Script::new(Config { incarnation: 1, saved, ..config(me, Opening::Join) }, true)
}

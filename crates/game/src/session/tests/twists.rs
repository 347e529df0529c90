//! The twists in a session.

use seesaw_room::{Config, Opening};

use super::{Play, Script, config};
use crate::settings::Settings;

/// Version 0.1.15 saved these sessions of a host in its lobby.
#[test]
fn sessions_with_swapped_sides_or_a_head_start_open_without_a_twist() {
    let sessions: [&[u8]; 2] = [
        include_bytes!("../../../tests/released/session-16-swapped-sides.bin"),
        include_bytes!("../../../tests/released/session-16-head-start.bin"),
    ];
    for bytes in sessions {
        let saved = Some(bytes.to_vec());

        let script =
            Script::new(Config { incarnation: 1, saved, ..config(0, Opening::Join) }, true);

        assert_eq!(script.snapshot().settings, Settings::new(5, 10).unwrap().with_teams(true));
    }
}

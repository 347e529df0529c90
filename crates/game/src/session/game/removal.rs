//! Replaces the invitation after a removal. The removal takes effect only once it is signed, and until then the player
//! would get the new invitation like any other guest.

use seesaw_room::{Application, Room};

use super::Game;
use crate::action::Control;

impl Game {
    /// Completes [`Control::RemoveAndReplaceInvitation`] once the player is removed.
    pub(crate) fn replace_invitation_after_removal(&mut self, room: &mut Room) {
        let Some(player) = self.replaces_invitation_after else { return };
        if !room.role().is_host() {
            self.replaces_invitation_after = None;
        } else if self.state().is_removed(player) {
            self.replaces_invitation_after = None;
            self.handle_control(room, Control::ReplaceInvitation);
        }
    }
}

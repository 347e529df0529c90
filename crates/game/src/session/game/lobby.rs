//! Tells a page whose lobby it is, even if the page has not seen that host go away.
//!
//! The lobby's stage record names the host that called it. A new host calls the lobby again, unless it is only a
//! stand-in. So if the caller is not connected, the caller is away and may still get the place back.

use seesaw_protocol::id::PlayerId;
use seesaw_room::{Application, Room};

use super::Game;
use crate::session::rounds::Rounds;
use crate::stage::Stage;

impl Game {
    /// As a new host: becomes a stand-in, if the stage names an away host.
    pub(crate) fn stand_in_for_away_host(&self, room: &mut Room) {
        if let Some(away_host) = self.away_host_in_stage(room) {
            room.await_host(away_host);
        }
    }

    /// As a host that stands in for nobody: calls the lobby again, if another player has called it.
    pub(crate) fn adopt_lobby(&mut self, room: &mut Room) {
        let Some(caller) = self.lobby_caller() else { return };
        let me = room.view().identity.me.player;
        if caller != me && room.awaited_host(self.state()).is_none() {
            self.run_rounds(room, Rounds::call_again_if_up_to_date);
        }
    }

    /// The lobby's caller, if it is away and has joined the game before this player. A caller who joined later may be
    /// this player's own stand-in, who has changed the settings.
    pub(super) fn away_host_in_stage(&self, room: &Room) -> Option<PlayerId> {
        let caller = self.lobby_caller()?;
        let view = room.view();
        if view.presence().contains(caller) {
            return None;
        }
        let me = view.identity.me.player;
        let mut earlier_members = self.state().members().into_iter().take_while(|&it| it != me);
        earlier_members.find(|&member| member == caller)
    }

    fn lobby_caller(&self) -> Option<PlayerId> {
        let record = self.replication.state().stage()?;
        matches!(record.stage, Stage::Lobby).then_some(record.term.host.player)
    }
}

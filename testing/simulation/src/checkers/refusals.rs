//! No honest player's message is refused with a consequence.

use game::GameEvent;
use seesaw_protocol::peer::Refusal;
use seesaw_room::RefusalReason;

use crate::ids::TabId;
use crate::scene::Scene;
use crate::violation::Violation;

#[derive(Debug, Default)]
pub(super) struct RefusalChecker {
    count: u64,
}

impl RefusalChecker {
    /// The session in `by` reported an event.
    pub(super) fn check(
        &mut self,
        scene: &Scene,
        by: TabId,
        event: &GameEvent,
    ) -> Result<(), Violation> {
        let GameEvent::Room(seesaw_room::Event::Refused { player: Some(player), reason, refusal }) =
            event
        else {
            return Ok(());
        };
        let Some(sender) = scene.tabs.of_player(*player) else { return Ok(()) };
        let honest = !sender.is_byzantine() && !scene.tabs[by].is_byzantine();
        if !honest || sender.removal_was_ordered() {
            return Ok(());
        }
        self.count += u64::from(!matches!(refusal, Some(Refusal::Closed | Refusal::Uninvited)));
        let term = sender.session().and_then(|session| session.state().host_term());
        let has_byzantine_host = term.is_some_and(|term| scene.tabs.is_byzantine(term.host.player));
        match refusal {
            // The host's user has closed the door, and opens it again; or has replaced the invitation, and the
            // sender gets the new one.
            None | Some(Refusal::Closed | Refusal::Uninvited) => Ok(()),
            // The sender no longer hosts, and passes on the time of a dishonest host. Its claim is on its way.
            Some(_) if *reason == RefusalReason::ClockJump && has_byzantine_host => Ok(()),
            Some(_) => Err(Violation::Refused { tab: sender.id(), by, reason: *reason }),
        }
    }

    /// How many messages of honest players were refused. A newcomer whom the host keeps out is not among them.
    pub(super) const fn count(&self) -> u64 {
        self.count
    }
}

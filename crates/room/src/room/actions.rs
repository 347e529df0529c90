//! What an application can do with its room. Each method that has consequences takes the application, and tells it
//! about them before it returns.

use alloc::vec::Vec;

use seesaw_protocol::delta::{Delta, Profile};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Message;

use super::Room;
use super::application::Application;
use crate::connections::CloseCause;
use crate::election;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::state::RoomState;
use crate::status::Ending;

/// What a player can choose.
impl Room {
    /// Changes this player's profile.
    pub fn set_profile(&mut self, app: &mut dyn Application, profile: Profile) {
        if let Some(delta) = self.membership.set_profile(profile, app.state(), &mut self.outbox) {
            self.merge(app, &delta);
        }
    }

    /// As the host: asks another player to host from now on.
    pub fn hand_over(&mut self, app: &mut dyn Application, player: PlayerId) {
        self.elect(app, election::Input::HandOver(player));
    }

    /// Lets an away host get its place in the application's lobby back, although this page has not seen it lost.
    #[doc(hidden)]
    pub fn await_host(&mut self, host: PlayerId) {
        self.election.record_earlier_loss(host, self.now);
    }

    /// As the host: removes a player, who cannot return.
    pub fn remove(&mut self, app: &dyn Application, player: PlayerId) {
        self.with_membership(app, |membership, context, out| {
            membership.order_removal(player, context, out);
        });
    }

    /// As the host: makes a new invite code, so that old invitations admit nobody new. The application must then
    /// replicate the [codes](crate::Membership::codes), and name them in its [conditions](crate::Conditions).
    pub fn replace_invitation(&mut self) {
        self.membership.replace_invitation(&self.identity, self.election.role(), &mut self.outbox);
    }

    /// Says goodbye to all peers, and ends the session for this reason.
    pub fn end(&mut self, app: &mut dyn Application, ending: Ending) {
        self.stop(app, Some(ending));
    }
}

/// Writes to the replicated state.
impl Room {
    /// Merges a delta that this player has written.
    pub fn merge(&mut self, app: &mut dyn Application, delta: &Delta) {
        // This can't fail, because the application rejects only entries that a peer has written.
        let _ = self.merge_from(app, delta, None);
    }

    /// As a guest: drops the room's entries that can't be true from the host's delta. Returns whether the host is to
    /// blame for any of them.
    pub fn screen_from_host(&mut self, state: &RoomState, delta: &mut Delta) -> bool {
        state.screen_from_host(self.now, delta, &mut self.terms)
    }

    /// Merges a peer's delta, and closes the links to the players that it removes. A delta from this player's host can
    /// also change the host, or end the session by removing this player. The application must have screened the delta,
    /// with [`screen_from_host`](Self::screen_from_host) or [`RoomState::screen_from_guest`].
    ///
    /// # Errors
    ///
    /// The error of [`Application::merge`]. The rest of the delta is merged all the same.
    pub fn merge_received(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        delta: &Delta,
    ) -> Result<(), RefusalReason> {
        let is_from_host = self.role().host_link() == Some(link);
        // Only the delta of this player's host can change the term.
        let former_term = if is_from_host { app.state().host_term() } else { None };
        let merged = self.merge_from(app, delta, Some(link));

        if let Some(profile) = self.membership.profile_to_restore(delta) {
            self.set_profile(app, profile);
        }
        if is_from_host {
            self.stop_if_removed(app);
            self.elect(app, election::Input::Merged(former_term));
        }
        self.dismiss_removed(app, delta);
        merged
    }

    /// Merges this player's profile again, after the application has discarded its state.
    pub fn restore_profile(&mut self, app: &mut dyn Application) {
        self.merge(app, &self.membership.profile_delta());
    }

    /// Lets the application merge a delta, announces its removals, and adopts its invite codes. `from` is `None` if
    /// this player wrote the delta.
    fn merge_from(
        &mut self,
        app: &mut dyn Application,
        delta: &Delta,
        from: Option<LinkId>,
    ) -> Result<(), RefusalReason> {
        // After the merge, a new removal could not be told from a known one.
        self.membership.announce_removals(&delta.removals, app.state(), &mut self.outbox);

        let codes_before = app.conditions().invite_codes;
        let merged = app.merge(self, delta, from);
        self.membership.adopt_codes(codes_before, app.conditions().invite_codes);
        merged
    }
}

/// Links.
impl Room {
    /// The queue of messages to the peers and of commands to the shell.
    pub const fn outbox(&mut self) -> &mut Outbox {
        &mut self.outbox
    }

    /// As the host: tells a guest who is connected. The room does so by itself whenever the list changes.
    pub fn send_presence(&mut self, app: &dyn Application, link: LinkId) {
        let players =
            self.with_membership(app, |membership, context, _| membership.report(context));
        app.send_presence(self, link, players);
    }

    /// As [`send_presence`](Self::send_presence), for all guests.
    pub fn send_presence_to_all(&mut self, app: &dyn Application) {
        let players =
            self.with_membership(app, |membership, context, _| membership.report(context));
        for link in self.peers.links() {
            app.send_presence(self, link, players.clone());
        }
    }

    /// Sends the answer to a peer's request for state.
    ///
    /// # Errors
    ///
    /// [`RefusalReason::Flood`] if the peer has asked for more than [`ANSWER_BYTES`](crate::limits::ANSWER_BYTES).
    pub fn send_answer(&mut self, link: LinkId, parts: Vec<Message>) -> Result<(), RefusalReason> {
        self.peers.send_answer(self.now, link, parts, &mut self.outbox)
    }

    /// Charges a peer for a delta with false proofs, which are expensive to check.
    ///
    /// # Errors
    ///
    /// The reason for refusing the delta. There is none for a guest that `was_asked` for the entries of others, unless
    /// it has sent more than [`FALSE_PROOFS`](crate::limits::FALSE_PROOFS).
    pub fn charge_false_proofs(
        &mut self,
        link: LinkId,
        was_asked: bool,
    ) -> Result<(), RefusalReason> {
        self.peers.charge_false_proofs(self.now, link, was_asked, self.election.role())
    }

    /// Whether this player is the incumbent, which stays the host whatever term the peer of `link` claims.
    pub fn is_incumbent_against(&mut self, app: &dyn Application, link: LinkId) -> bool {
        self.with_election(app.state(), &app.conditions(), |election, context, _| {
            election.is_incumbent_against(link, context)
        })
    }

    /// Refuses a peer's message, and reports that as an event. Also closes the link if the reason is [serious
    /// enough](RefusalReason::refusal), or if too many of the link's messages were refused.
    pub fn refuse(&mut self, app: &mut dyn Application, link: LinkId, reason: RefusalReason) {
        self.election.record_own_refusal(link, reason);
        if let Some(refusal) = self.peers.refuse(self.now, link, reason, &mut self.outbox) {
            self.dismiss(app, link, refusal, CloseCause::Refused(reason));
        } else {
            self.link_log.refused(self.now, link, self.peers.name(link, app.state()), reason);
        }
    }

    /// Closes a link. The election hears of it before the next [`Step`](crate::Step).
    pub fn close(&mut self, app: &mut dyn Application, link: LinkId) {
        self.close_because(app, link, CloseCause::Application);
    }
}

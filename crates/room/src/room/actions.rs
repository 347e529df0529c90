//! What an application can do with its room. Each method that has consequences takes the application, and tells it
//! about them before it returns.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::InviteCodes;
use seesaw_protocol::peer::Message;
use seesaw_protocol::profile::Profile;
use seesaw_protocol::term::Term;

use super::Room;
use super::application::Application;
use crate::connections::CloseCause;
use crate::election;
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::state::RoomState;
use crate::status::Ending;

/// The values whose change by a merge has consequences for the room.
#[derive(Clone, Copy)]
struct BeforeMerge {
    term: Option<Term>,
    codes: Option<InviteCodes>,
}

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
    /// Merges entries that this player has written.
    pub fn merge(&mut self, app: &mut dyn Application, delta: &RoomDelta) {
        let before = self.prepare_merge(app, delta);
        app.merge(self, delta);
        self.finish_merge(app, delta, None, before);
    }

    /// As a guest: drops the room's entries that can't be true from the host's delta. Returns whether the host is to
    /// blame for any of them.
    pub fn screen_from_host(&mut self, state: &RoomState, delta: &mut RoomDelta) -> bool {
        state.screen_from_host(self.now, delta, &mut self.terms)
    }

    /// Calls `merge`, which must merge `delta` together with any entries of the application that came with it, and acts
    /// on the consequences. `from` is the link of the peer that sent the entries, or `None` if this player wrote them.
    ///
    /// A peer's delta closes the links to the players that it removes. A delta from this player's host can also change
    /// the host, or end the session by removing this player. The application must have screened a peer's delta, with
    /// [`screen_from_host`](Self::screen_from_host) or [`RoomState::screen_from_guest`].
    pub fn merge_with<A: Application, T>(
        &mut self,
        app: &mut A,
        delta: &RoomDelta,
        from: Option<LinkId>,
        merge: impl FnOnce(&mut A, &mut Self) -> T,
    ) -> T {
        let before = self.prepare_merge(app, delta);
        let result = merge(app, self);
        self.finish_merge(app, delta, from, before);
        result
    }

    /// Merges this player's profile again, after the application has discarded its state.
    pub fn restore_profile(&mut self, app: &mut dyn Application) {
        self.merge(app, &self.membership.profile_delta());
    }

    fn prepare_merge(&mut self, app: &dyn Application, delta: &RoomDelta) -> BeforeMerge {
        // After the merge, a new removal could not be told from a known one.
        self.membership.announce_removals(&delta.removals, app.state(), &mut self.outbox);
        BeforeMerge { term: app.state().host_term(), codes: app.conditions().invite_codes }
    }

    fn finish_merge(
        &mut self,
        app: &mut dyn Application,
        delta: &RoomDelta,
        from: Option<LinkId>,
        before: BeforeMerge,
    ) {
        self.membership.adopt_codes(before.codes, app.conditions().invite_codes);
        if from.is_none() {
            return;
        }

        if let Some(profile) = self.membership.profile_to_restore(delta) {
            self.set_profile(app, profile);
        }
        // Only the delta of this player's host can change the term.
        if from == self.role().host_link() {
            self.stop_if_removed(app);
            self.elect(app, election::Input::Merged(before.term));
        }
        self.dismiss_removed(app, delta);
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
    /// [`RefusalReason::Flood`] if the peer has sent more than [`FALSE_PROOFS`](crate::limits::FALSE_PROOFS).
    pub fn charge_false_proofs(&mut self, link: LinkId) -> Result<(), RefusalReason> {
        self.peers.charge_false_proofs(self.now, link)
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

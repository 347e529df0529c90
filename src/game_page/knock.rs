//! The page of a person who *knocks*: asks the host for the invitation with the game's join code, or asks to be let in
//! again after a removal.

use game::reception::{Answer, Knocker, Remark, Side};
use log::Level;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::profile::Profile;
use yew::prelude::*;

use super::copy_details::CopyDetailsAfterWait;
use super::failed::Failed;
use crate::browser::focus::PageFocus;
use crate::browser::{address, clock, online, random};
use crate::driver::ReceptionDriver;
use crate::pages::{Door, KnockingProps};
use crate::storage::{former_players, last_game, typed};
use crate::text::{self, Failure, Remedy};
use crate::view_model::Page;

/// The game at which a person knocks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum KnockTarget {
    /// The game that has this code.
    Code(JoinCode),
    /// The game of this invitation, from which a player of this browser was removed.
    AfterRemoval(Invitation),
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct KnockPageProps {
    pub(crate) target: KnockTarget,
    /// Who knocks.
    pub(crate) profile: Profile,
    pub(crate) on_admitted: Callback<Invitation>,
    /// The person wants to correct the code.
    pub(crate) on_other_code: Callback<()>,
    /// The person gives up.
    pub(crate) on_leave: Callback<()>,
}

/// The messages of a [`KnockPage`].
pub(crate) enum Msg {
    /// The reception's driver has events to handle.
    EventQueued,
    RemedyChosen(Remedy),
}

/// The component that knocks.
pub(crate) struct KnockPage {
    knocker: ReceptionDriver<Knocker>,
    page_focus: PageFocus,
}

impl Component for KnockPage {
    type Message = Msg;
    type Properties = KnockPageProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self { knocker: knock(ctx), page_focus: PageFocus::default() }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let old_answer = self.knocker.side().answer();
        let old_remark = self.knocker.side().remark().cloned();
        let was_knocking = self.is_knocking();
        match msg {
            Msg::EventQueued => self.knocker.process_events(),
            Msg::RemedyChosen(Remedy::TryAgain) => self.knocker = knock(ctx),
            Msg::RemedyChosen(Remedy::OtherCode) => ctx.props().on_other_code.emit(()),
            Msg::RemedyChosen(Remedy::Reload) => address::reload(),
            Msg::RemedyChosen(_) => ctx.props().on_leave.emit(()),
        }

        let answer = self.knocker.side().answer();
        if answer == old_answer {
            // Besides the answer, the page shows only whether the knocks go on, and what they wait for.
            return was_knocking != self.is_knocking()
                || old_remark.as_ref() != self.knocker.side().remark();
        }
        log_answer(answer);
        if let Answer::Admitted(invitation) = answer {
            // Only a host admits a knock after a removal.
            let was_host_asked = matches!(ctx.props().target, KnockTarget::AfterRemoval(_))
                || self.knocker.side().remark() == Some(&Remark::ApprovedByHost);
            // A display is no player, and its admission must not count for one.
            if was_host_asked && !address::is_display() {
                typed::approve(invitation.room);
            }
            ctx.props().on_admitted.emit(invitation);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let KnockPageProps { target, profile, on_leave, .. } = ctx.props();
        let code = self.knocker.side().code();
        if let Some(failure) = self.failure(*target) {
            let on_remedy = ctx.link().callback(Msg::RemedyChosen);
            let typed_code = matches!(target, KnockTarget::Code(_)).then_some(code);
            return html! { <Failed {failure} code={typed_code} is_retrying={self.is_knocking()} {on_remedy} /> };
        }
        let is_heard = self.knocker.side().answer() != Answer::NotYet;
        let on_cancel = on_leave.reform(|_| ());
        let knocking = KnockingProps { code, colour: profile.colour, is_heard, on_cancel };
        let words = text::current_language().words();
        let status = if is_heard { words.host_decides() } else { words.finding_host() };
        let note = match (self.knocker.side().remark(), target) {
            (Some(Remark::InRound), _) => Some(words.round_runs().to_owned()),
            (Some(Remark::Awaiting(name)), _) => {
                Some(text::fill(words.awaiting_decider(), &[&text::isolated(name)]))
            }
            (_, KnockTarget::AfterRemoval(_)) => Some(words.asked_after_removal().to_owned()),
            (_, KnockTarget::Code(_)) => None,
        };
        html! {
            <Door {knocking} {note}>
                <CopyDetailsAfterWait {status} />
            </Door>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let has_failed = self.failure(ctx.props().target).is_some();
        let page = if has_failed { Page::Failure } else { Page::Connecting };
        self.page_focus.after_drawing(page);
    }
}

impl KnockPage {
    /// Why the knock has failed; `None` while it is pending, and once it is admitted.
    fn failure(&self, target: KnockTarget) -> Option<Failure> {
        let words = text::current_language().words();
        let answer = self.knocker.side().answer();
        if let KnockTarget::AfterRemoval(_) = target {
            return text::failure_of_knock_after_removal(words, answer, online::is_online());
        }
        if answer == Answer::Unknown && self.is_knocking() {
            return Some(text::unanswered_code(words));
        }
        text::failure_of_knock(words, answer, online::is_online())
    }

    fn is_knocking(&self) -> bool {
        self.knocker.side().next_wake().is_some()
    }
}

/// Starts to ask the host for the invitation.
fn knock(ctx: &Context<KnockPage>) -> ReceptionDriver<Knocker> {
    let KnockPageProps { target, profile, .. } = ctx.props();
    let name = profile.name.clone();
    let knocker = match *target {
        KnockTarget::Code(code) => {
            log::info!("joining by code: asking the host for the invitation");
            // If the code belongs to the game that this browser last played in, the host need not decide again.
            Knocker::new(clock::now(), code, name, last_game::recent(), random::secret())
        }
        KnockTarget::AfterRemoval(invitation) => {
            log::info!("a player of this browser was removed: asking the host");
            let removed =
                former_players::removed_name(invitation.room).unwrap_or_else(|| name.clone());
            Knocker::after_removal(clock::now(), invitation, name, removed, random::secret())
        }
    };
    ReceptionDriver::start(knocker, ctx.link().callback(|()| Msg::EventQueued))
}

fn log_answer(answer: Answer) {
    let (level, outcome) = match answer {
        Answer::NotYet => return,
        Answer::Heard => (Level::Info, "the host has the request, and has not decided"),
        Answer::Admitted(_) => (Level::Info, "admitted"),
        Answer::Refused => (Level::Warn, "the host said no"),
        Answer::Closed => (Level::Warn, "the host lets nobody new in"),
        Answer::Unknown => (Level::Warn, "no game has this code"),
        Answer::Unanswered => (Level::Warn, "the page that holds this code does not reply"),
        Answer::TooManyGuesses => (Level::Warn, "too many wrong codes came from this network"),
        Answer::Unreachable => (Level::Warn, "the server cannot be reached"),
    };
    log::log!(level, "joining by code: {outcome}");
}

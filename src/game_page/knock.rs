//! The page of a person who has a game's join code, and *knocks*: asks the host for the invitation.

use game::reception::{Answer, Knocker, Side};
use log::Level;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::profile::Profile;
use yew::prelude::*;

use super::copy_details::CopyDetailsAfterWait;
use super::failed::Failed;
use crate::browser::focus::PageFocus;
use crate::browser::{clock, online, random};
use crate::driver::ReceptionDriver;
use crate::pages::{Door, KnockingProps};
use crate::storage::last_game;
use crate::text::{self, Failure, Remedy};
use crate::view_model::Page;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct KnockPageProps {
    pub(crate) code: JoinCode,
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
        let was_waiting_for_round = self.knocker.side().waits_for_round();
        let was_knocking = self.is_knocking();
        match msg {
            Msg::EventQueued => self.knocker.process_events(),
            Msg::RemedyChosen(Remedy::TryAgain) => self.knocker = knock(ctx),
            Msg::RemedyChosen(Remedy::OtherCode) => ctx.props().on_other_code.emit(()),
            Msg::RemedyChosen(_) => ctx.props().on_leave.emit(()),
        }

        let answer = self.knocker.side().answer();
        if answer == old_answer {
            // Besides the answer, the page shows only whether the knocks go on, and whether they wait for a round.
            return was_knocking != self.is_knocking()
                || was_waiting_for_round != self.knocker.side().waits_for_round();
        }
        log_answer(answer);
        if let Answer::Admitted(invitation) = answer {
            ctx.props().on_admitted.emit(invitation);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let KnockPageProps { code, profile, on_leave, .. } = ctx.props();
        if let Some(failure) = self.failure() {
            let on_remedy = ctx.link().callback(Msg::RemedyChosen);
            return html! { <Failed {failure} code={*code} is_retrying={self.is_knocking()} {on_remedy} /> };
        }
        let is_heard = self.knocker.side().answer() != Answer::NotYet;
        let on_cancel = on_leave.reform(|_| ());
        let knocking = KnockingProps { code: *code, colour: profile.colour, is_heard, on_cancel };
        let words = text::current_language().words();
        let status = if is_heard { words.host_decides() } else { words.finding_host() };
        html! {
            <Door {knocking} is_in_round={self.knocker.side().waits_for_round()}>
                <CopyDetailsAfterWait {status} />
            </Door>
        }
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        let page = if self.failure().is_some() { Page::Failure } else { Page::Connecting };
        self.page_focus.after_drawing(page);
    }
}

impl KnockPage {
    /// Why the knock has failed; `None` while it is pending, and once it is admitted.
    fn failure(&self) -> Option<Failure> {
        let words = text::current_language().words();
        let answer = self.knocker.side().answer();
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
    let KnockPageProps { code, profile, .. } = ctx.props();
    log::info!("joining by code: asking the host for the invitation");
    let name = profile.name.clone();
    // If the code belongs to the game that this browser last played in, the host need not decide again.
    let last_invitation = last_game::recent();
    let knocker = Knocker::new(clock::now(), *code, name, last_invitation, random::secret());
    ReceptionDriver::start(knocker, ctx.link().callback(|()| Msg::EventQueued))
}

fn log_answer(answer: Answer) {
    let (level, outcome) = match answer {
        Answer::NotYet => return,
        Answer::Heard => (Level::Info, "the host has the request, and has not decided"),
        Answer::Admitted(_) => (Level::Info, "admitted"),
        Answer::Refused => (Level::Warn, "the host said no"),
        Answer::Closed => (Level::Warn, "the host lets nobody new in"),
        Answer::Unknown => (Level::Warn, "no game has this code, or its host does not reply"),
        Answer::TooManyGuesses => (Level::Warn, "too many wrong codes came from this network"),
        Answer::Unreachable => (Level::Warn, "the server cannot be reached"),
    };
    log::log!(level, "joining by code: {outcome}");
}

//! Holds back whatever opens a signalling socket, until it is known through which servers this tab meets other players.
//! On a site that has only the game's files, the player is offered public servers first.
//!
//! The check comes before the session, and not after its failure. A player who returns to a game in a new tab would
//! never see such a failure, because a restored session plays on without a server.

use gloo::timers::callback::Timeout;
use seesaw_yew::shell::net::{self, Substitutes};
use yew::prelude::*;
use yew::virtual_dom::Key;

use super::{GamePage, GamePageProps, KnockPage, KnockPageProps, Mode, WayBack, WayBackProps};
use crate::browser::focus::PageFocus;
use crate::browser::{address, game_server};
use crate::components::{Preferences, menu};
use crate::pages::{Connecting, PublicServersOffer};
use crate::storage::{preferences, public_servers};
use crate::text;
use crate::view_model::{Page, PublicServers, Reach, ServerChoice, SiteServer};

/// How long the page waits for its site's answer, in milliseconds. It then goes on, so that the session can report a
/// server that hangs. A later answer still leads to the offer.
const ANSWER_TIMEOUT_MS: u32 = 3_000;

/// The page of a game. An online game waits for the check.
pub(crate) fn checked_game(key: Key, props: GamePageProps) -> Html {
    if props.mode == Mode::Local {
        return html! { <GamePage {key} ..props /> };
    }
    let is_display = props.mode.is_display();
    let entries = html! {
        <Preferences sounds={preferences::wants_sounds()} extra_keys={preferences::wants_extra_keys()}
            one_key={preferences::wants_one_key()} on_choice={&props.on_preference} scores_of={None}
            on_forget={Callback::noop()} />
    };
    let menu = (!is_display).then(|| menu(props.language.words(), "before a game", entries));
    html! { <ServerCheck {key} {is_display} {menu}><GamePage ..props /></ServerCheck> }
}

/// The page of a knock, which waits for the check.
pub(crate) fn checked_knock(key: Key, props: KnockPageProps) -> Html {
    html! { <ServerCheck {key} is_display={address::is_display()}><KnockPage ..props /></ServerCheck> }
}

/// The way back into the last game. It looks for that game at the public servers only if the player has accepted them.
pub(crate) fn checked_way_back(props: WayBackProps) -> Html {
    html! { <ServerCheck is_quiet=true><WayBack ..props /></ServerCheck> }
}

/// Whether the page's address is `localhost` or a private one. Its reader has then probably built the game.
pub(super) fn is_local_site() -> bool {
    Reach::of(&address::link_to_landing(None)) != Reach::Public
}

#[derive(PartialEq, Properties)]
struct ServerCheckProps {
    /// Whether the children are only a part of a page. The check then shows nothing of its own, and makes no offer.
    #[prop_or_default]
    is_quiet: bool,
    #[prop_or_default]
    is_display: bool,
    /// Shown with the check's own pages.
    #[prop_or_default]
    menu: Option<Html>,
    children: Html,
}

enum Msg {
    /// The site has answered, or [`ANSWER_TIMEOUT_MS`] have passed.
    Found(SiteServer),
    Accepted(PublicServers),
}

struct ServerCheck {
    /// `None` until the site has answered.
    choice: Option<ServerChoice>,
    timeout: Option<Timeout>,
    page_focus: PageFocus,
}

impl Component for ServerCheck {
    type Message = Msg;
    type Properties = ServerCheckProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut check = Self { choice: None, timeout: None, page_focus: PageFocus::default() };
        let has_nothing_to_decide = ctx.props().is_quiet && public_servers::kept().is_none();
        if has_nothing_to_decide || !game_server::may_be_missing() {
            check.choose(ServerChoice::Site);
            return check;
        }

        ctx.link().send_future(async { Msg::Found(game_server::find().await) });
        let scope = ctx.link().clone();
        let give_up = move || scope.send_message(Msg::Found(SiteServer::Unknown));
        check.timeout = Some(Timeout::new(ANSWER_TIMEOUT_MS, give_up));
        check
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        self.timeout = None;
        match msg {
            // A late answer must not move a running session to another server.
            Msg::Found(_) if matches!(self.choice, Some(ServerChoice::Accepted(_))) => {
                return false;
            }
            Msg::Found(server) => self.choose(ServerChoice::of(server, public_servers::kept())),
            Msg::Accepted(servers) => self.choose(ServerChoice::Accepted(servers)),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let ServerCheckProps { is_quiet, is_display, menu, children } = ctx.props();
        let page = match self.choice {
            Some(ServerChoice::Site | ServerChoice::Accepted(_)) => return children.clone(),
            _ if *is_quiet => return Html::default(),
            None => {
                let status = text::current_language().words().reaching_server();
                html! { <Connecting {status} /> }
            }
            Some(ServerChoice::Offered(servers)) => html! {
                <PublicServersOffer {servers} {is_display} is_local={is_local_site()}
                    on_accept={ctx.link().callback(move |()| Msg::Accepted(servers))} />
            },
        };
        html! { <>{ page }{ menu.clone() }</> }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        match self.choice {
            _ if ctx.props().is_quiet => {}
            None => self.page_focus.after_drawing(Page::Connecting),
            Some(ServerChoice::Offered(_)) => self.page_focus.after_drawing(Page::Failure),
            // The children have a focus of their own.
            Some(_) => self.page_focus = PageFocus::default(),
        }
    }
}

impl ServerCheck {
    /// Puts a choice into effect for the page's network, and stores it for a reload.
    fn choose(&mut self, choice: ServerChoice) {
        self.choice = Some(choice);
        if let ServerChoice::Accepted(servers) = choice {
            log::info!("the player has chosen to meet the others through public servers");
            public_servers::keep(servers);
            let signalling = PublicServers::SIGNALLING;
            net::set_substitutes(Some(Substitutes { signalling, stun: servers.stun() }));
        } else {
            public_servers::forget();
            net::set_substitutes(None);
        }
    }
}

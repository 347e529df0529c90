//! Chooses the page for the content at the present address.

use game::settings::Settings;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Participation, Profile};
use yew::prelude::*;

use super::content::Content;
use super::home::Home;
use super::lab_page::LabPage;
use super::newcomer::{self, Newcomer, OtherTab};
use super::own_players::{OwnPlayer, OwnPlayers, Tab};
use super::second_part::{GameCode, SecondPart};
use super::update_notice::UpdateNoticeProps;
use super::{App, EnteredCode, Msg};
use crate::browser::{self, address};
use crate::components::{Device, NameForm, PreferencesProps, StartForm, TvChoiceProps, menu};
use crate::game_page::{GamePageProps, KnockPageProps, KnockTarget, Mode, WayBackProps};
use crate::pages::{Connecting, FailurePage, Join};
use crate::storage::scores::Scores;
use crate::storage::{person, preferences};
use crate::text::{self, Keys, Language, Remedy};
use crate::view_model::Route;

impl App {
    pub(super) fn draw(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let has_own_menu =
            matches!((self.content, self.second_part), (Content::Game(_), SecondPart::Loaded(_)));
        let preferences = PreferencesProps {
            sounds: Some(preferences::wants_sounds()),
            extra_keys: preferences::wants_extra_keys(),
            one_key: preferences::wants_one_key(),
            statistics: None,
            settings: None,
            scores_of: Some(self.suggestion.name.clone()).filter(|it| Scores::of(it).exist()),
            on_forget: ctx.link().callback(|()| Msg::ForgetScores),
            on_choice: ctx.link().callback(Msg::PreferenceChosen),
        };
        let notice = UpdateNoticeProps {
            is_display: matches!(self.content, Content::Game(Mode::Display(_))),
        };
        let device = Device {
            keys: if preferences.one_key { Keys::One } else { Keys::Arrows },
            lacks_server: !browser::has_signalling(),
            suggested_name: Some(
                self.second_player().map_or_else(person::suggested_name, |it| it.name.clone()),
            ),
        };
        html! {
            <ContextProvider<&'static Language> context={text::current_language()}>
                <ContextProvider<Device> context={device}>
                    { self.page(ctx) }
                    if !has_own_menu {
                        { menu(words, "outside of a game", self.second_part.sheet(words, |code| (code.preferences)(preferences))) }
                    }
                </ContextProvider<Device>>
                if let SecondPart::Loaded(code) = self.second_part {
                    { (code.update_notice)(notice) }
                }
            </ContextProvider<&'static Language>>
        }
    }

    fn page(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        let on_leave = link.callback(|()| Msg::Go(Route::Landing));
        let failure = |failure| {
            let on_leave = on_leave.clone();
            let on_remedy = move |remedy| match remedy {
                Remedy::Reload => address::reload(),
                _ => on_leave.emit(()),
            };
            html! { <FailurePage {failure} {on_remedy} /> }
        };
        match (self.content, self.second_part) {
            (Content::Landing, _) if browser::has_signalling() => self.landing(ctx),
            (Content::Landing, _) => self.landing_without_server(ctx),
            (Content::NoServer, _) => failure(text::no_server(words)),
            (Content::Code(_) | Content::Join(_), _) => self.join(ctx),
            (Content::WrongLink, _) => failure(text::wrong_link(words)),
            (Content::Lab, _) => {
                html! { <LabPage on_missing={link.callback(|()| Msg::LabMissing)} /> }
            }
            (Content::MissingLab, _) => failure(text::lab_not_loaded(words)),
            (_, SecondPart::Missing) => failure(text::not_loaded(words)),
            (_, SecondPart::Coming) => html! { <Connecting status={words.loading_game()} /> },
            (Content::Knock { code, is_display }, SecondPart::Loaded(GameCode { knock, .. })) => {
                let name = if is_display { Name::clean(words.tv()).ok() } else { None };
                let name = name.unwrap_or_else(|| self.suggestion.name.clone());
                let profile = Profile::new(name, self.suggestion.colour);
                let on_admitted = link.callback(Msg::Admitted);
                let entered = EnteredCode { code, is_for_display: is_display };
                let on_other_code = link.callback(move |()| Msg::CorrectCode(entered));
                knock(
                    self.visit.into(),
                    KnockPageProps {
                        target: KnockTarget::Code(code),
                        profile,
                        on_admitted,
                        on_other_code,
                        on_leave,
                    },
                )
            }
            (Content::Game(mode), SecondPart::Loaded(GameCode { draw, .. })) => {
                let props = GamePageProps {
                    mode,
                    language: text::current_language(),
                    statistics: self.statistics,
                    on_leave,
                    on_identity_lost: link.callback(|()| Msg::AddressChanged),
                    on_link_replaced: link.callback(|()| Msg::LinkReplaced),
                    on_start: link.callback(|profile| match browser::has_signalling() {
                        true => Msg::GameStarted(profile),
                        false => Msg::Go(Route::Duel),
                    }),
                    on_preference: link.callback(Msg::PreferenceChosen),
                };
                draw(self.visit.into(), props)
            }
        }
    }

    fn landing(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        let on_join = link.callback(|link| Msg::LinkEntered(link, true));
        let (players_code, displays_code) = match self.code_to_correct {
            Some(EnteredCode { code, is_for_display: false }) => (Some(code), None),
            Some(EnteredCode { code, is_for_display: true }) => (None, Some(code)),
            None => (None, None),
        };
        let form = html! {
            <StartForm suggestion={self.suggestion.clone()} on_change={link.callback(Msg::ProfileChosen)}
                on_start={link.callback(Msg::GameStarted)} on_join={&on_join} code={players_code}
                on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
        };
        let way_back = match self.second_part {
            SecondPart::Loaded(code) => (code.way_back)(WayBackProps {
                language: text::current_language(),
                on_resume: link.callback(Msg::GameResumed),
            }),
            _ => Html::default(),
        };
        let on_screen = link.callback(|_| {
            Msg::GameStarted(Profile {
                participation: Participation::Display,
                ..person::suggestion()
            })
        });
        let tv_choice = TvChoiceProps { code: displays_code, on_screen, on_link: on_join };
        let tv = self.second_part.sheet(words, |code| (code.tv_choice)(tv_choice));
        self.home(ctx, form, way_back, Some(tv))
    }

    /// The landing page of a site without a signalling server. It says why friends can't join, and offers a practice.
    fn landing_without_server(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        let on_submit =
            link.batch_callback(|it| vec![Msg::ProfileChosen(it), Msg::Go(Route::Practice)]);
        let form = html! {
            <>
                <NameForm suggestion={self.suggestion.clone()} label={words.practise()} {on_submit}
                    on_change={link.callback(Msg::ProfileChosen)} />
                <p class="hint">{ words.no_server().heading }</p>
            </>
        };
        self.home(ctx, form, Html::default(), None)
    }

    fn home(&self, ctx: &Context<Self>, form: Html, way_back: Html, tv: Option<Html>) -> Html {
        let best = Scores::of(&self.suggestion.name).best(Settings::default().round_secs().into());
        html! {
            <Home colour={self.suggestion.colour} {best} {way_back} {form} {tv}
                on_play={ctx.link().callback(|()| Msg::Go(Route::Practice))} />
        }
    }

    fn second_player(&self) -> Option<&Profile> {
        self.newcomer.as_ref()?.second_player()
    }

    /// The form that asks for a name, before joining the game in the address or before a knock.
    fn join(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        let other_tab = self.newcomer.as_ref().and_then(Newcomer::other_tab);
        let hint = match other_tab {
            Some(OtherTab::HandsOver) => {
                return html! { <Connecting status={words.loading_game()} /> };
            }
            Some(OtherTab::HostsLobby) => Some(words.hosted_in_another_tab()),
            Some(OtherTab::Plays) => Some(words.in_another_tab()),
            Some(OtherTab::Silent) => Some(words.played_before()),
            Some(OtherTab::Closed) => Some(words.other_tab_closed()),
            None => None,
        };
        let (profile, label) = match self.second_player() {
            Some(second) => (second, words.join_as_another()),
            None => (&self.suggestion, words.join()),
        };
        let offers = self.newcomer.as_ref().map_or_else(Vec::new, |it| offers(ctx, it.players()));
        if let Some(given) = self.newcomer.as_ref().and_then(Newcomer::given_profile) {
            let profile = given.clone();
            let onclick = link.callback(move |_| Msg::Named(profile.clone()));
            return html! {
                <Join title={words.join_the_game()} colour={given.colour} {hint} {offers}>
                    <button class="primary" {onclick}>{ text::fill(words.join_as(), &[&text::isolated(&given.name)]) }</button>
                </Join>
            };
        }
        // A host who opens the link of their own lobby is trying the game alone. Anybody else mostly wants to go on.
        let continues_by_default = matches!(other_tab, Some(OtherTab::Silent | OtherTab::Plays));
        let returning =
            self.newcomer.as_ref().and_then(|it| it.players().likeliest()?.profile.as_ref());
        let colour = match returning {
            Some(returning) if continues_by_default => returning.colour,
            _ => profile.colour,
        };
        html! {
            <Join title={words.join_the_game()} {colour} {hint} {offers} {continues_by_default}>
                <NameForm suggestion={profile.clone()} {label} is_secondary={continues_by_default}
                    on_submit={link.callback(Msg::Named)} on_change={link.callback(Msg::ProfileChosen)}
                    on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
            </Join>
        }
    }
}

/// A label and an action for going on as each of this browser's players, beginning with the likeliest.
fn offers(ctx: &Context<App>, players: &OwnPlayers) -> Vec<(String, Callback<MouseEvent>)> {
    let words = text::current_language().words();
    let Some(likeliest) = players.likeliest() else { return Vec::new() };
    let offer = |OwnPlayer { token, profile, tab }: &OwnPlayer| {
        let label = match profile {
            Some(Profile { name, .. }) => {
                // For a single player, the hint above the button says that another tab is open.
                let names_move = *tab == Tab::Open && players.all().len() > 1;
                let label = if names_move { words.move_here() } else { words.continue_as() };
                text::fill(label, &[&text::isolated(name)])
            }
            None => words.continue_here().to_owned(),
        };
        let token = token.clone();
        (label, ctx.link().callback(move |_| Msg::Newcomer(newcomer::Msg::Continue(token.clone()))))
    };
    let others = players.all().iter().filter(|player| player.token != likeliest.token);
    [likeliest].into_iter().chain(others).map(offer).collect()
}

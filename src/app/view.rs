//! Chooses the page for the content at the present address.

use game::settings::Settings;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Participation, Profile};
use yew::prelude::*;

use super::content::Content;
use super::home::Home;
use super::lab_page::LabPage;
use super::newcomer::{self, Step};
use super::own_players::{OwnPlayer, OwnPlayers, Tab};
use super::second_part::{GameCode, SecondPart};
use super::update_notice::UpdateNoticeProps;
use super::{App, EnteredCode, Msg};
use crate::browser::{self, address};
use crate::components::{Device, NameForm, PreferencesProps, StartForm, TvChoiceProps, menu};
use crate::game_page::{GamePageProps, KnockPageProps, KnockTarget, Mode, WayBackProps};
use crate::pages::{Connecting, FailurePage, Join};
use crate::storage::scores::Scores;
use crate::storage::{person, preferences, typed};
use crate::text::{self, Keys, Language, Remedy};
use crate::view_model::{Choice, Route};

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
            (Content::Code(_), _) => self.name_for_code(ctx),
            (Content::Join(_), _) if !self.needs_second_part() => self.join(ctx),
            (Content::WrongLink, _) => failure(text::wrong_link(words)),
            (Content::Lab, _) => {
                html! { <LabPage on_missing={link.callback(|()| Msg::LabMissing)} /> }
            }
            (Content::MissingLab, _) => failure(text::lab_not_loaded(words)),
            (_, SecondPart::Missing) => failure(text::not_loaded(words)),
            (_, SecondPart::Coming) => html! { <Connecting status={words.loading_game()} /> },
            (Content::Knock { code, is_display }, SecondPart::Loaded(GameCode { knock, .. })) => {
                // The device's name may have changed in another tab, and the host's answer counts for the typed name.
                let name = match typed::kept(None) {
                    _ if is_display => Name::clean(words.tv()).ok(),
                    typed => typed.map(|profile| profile.name),
                };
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
            (Content::Join(invitation), SecondPart::Loaded(GameCode { knock, .. })) => {
                let Some(Step::AskingHost(profile)) = self.step() else { return Html::default() };
                knock(
                    self.visit.into(),
                    KnockPageProps {
                        target: KnockTarget::AfterRemoval(invitation),
                        profile: profile.clone(),
                        on_admitted: link.callback(|_| Msg::Newcomer(newcomer::Msg::DecideAgain)),
                        on_other_code: on_leave.clone(),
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
                    on_identity_lost: link.callback(Msg::IdentityLost),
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
        let on_link = link.callback(|link| Msg::LinkEntered(link, false));
        let (players_code, displays_code) = match self.code_to_correct {
            Some(EnteredCode { code, is_for_display: false }) => (Some(code), None),
            Some(EnteredCode { code, is_for_display: true }) => (None, Some(code)),
            None => (None, None),
        };
        let form = html! {
            <StartForm suggestion={self.suggestion.clone()} on_change={link.callback(Msg::ProfileChosen)}
                on_start={link.callback(Msg::GameStarted)} {on_join} code={players_code} on_link={&on_link} />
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
        let tv_choice = TvChoiceProps { code: displays_code, on_screen, on_link };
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

    /// The form that asks for a name before a knock.
    fn name_for_code(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        html! {
            <Join title={words.join_the_game()} colour={self.suggestion.colour}>
                <NameForm suggestion={self.suggestion.clone()} label={words.join()}
                    on_submit={link.callback(Msg::Named)} on_change={link.callback(Msg::ProfileChosen)}
                    on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
            </Join>
        }
    }

    /// The question whether the person continues as a player of this browser, or joins as a new player.
    fn join(&self, ctx: &Context<Self>) -> Html {
        let words = text::current_language().words();
        let link = ctx.link();
        let (Some(newcomer), Some(Step::AskingPerson { kept })) = (&self.newcomer, self.step())
        else {
            return html! { <Connecting status={words.loading_game()} /> };
        };
        let players = newcomer.players();
        let likeliest = players.likeliest();
        let hosts_lobby = players.host_of_lobby().is_some();
        // A host who opens the link of their own lobby is trying the game alone. Anybody else mostly wants to go on.
        let (hint, wants_to_continue) = match likeliest.map(|player| player.tab) {
            None => (players.has_lost_player().then(|| words.other_tab_closed()), false),
            Some(Tab::Closed | Tab::Silent) => (Some(words.played_before()), true),
            Some(Tab::Open) if hosts_lobby => (Some(words.hosted_in_another_tab()), false),
            Some(Tab::Open) => (Some(words.in_another_tab()), true),
        };
        // A person who has typed a name of no player mostly wants a new player.
        let continues_by_default =
            wants_to_continue && kept.as_ref().is_none_or(|it| players.may_have_name(&it.name));

        let profile = kept.as_ref().or(newcomer.second_player()).unwrap_or(&self.suggestion);
        let colour = match likeliest.and_then(|player| player.profile.as_ref()) {
            Some(returning) if continues_by_default => returning.colour,
            _ => profile.colour,
        };
        let label = if likeliest.is_some() { words.join_as_another() } else { words.join() };
        html! {
            <Join title={words.join_the_game()} {colour} {hint} offers={offers(ctx, players)} {continues_by_default}>
                if kept.is_some() {
                    <button class={(!continues_by_default).then_some("primary")}
                        onclick={link.callback(|_| chosen(Choice::NewPlayer))}>
                        { text::fill(words.join_as(), &[&text::isolated(&profile.name)]) }
                    </button>
                } else {
                    <NameForm suggestion={profile.clone()} {label} is_secondary={continues_by_default}
                        on_submit={link.callback(|it| Msg::Newcomer(newcomer::Msg::Named(it)))}
                        on_change={link.callback(Msg::ProfileChosen)}
                        on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
                }
            </Join>
        }
    }
}

const fn chosen(choice: Choice) -> Msg {
    Msg::Newcomer(newcomer::Msg::Chosen(choice))
}

/// A label and an action for going on as each of this browser's players, beginning with the likeliest.
fn offers(ctx: &Context<App>, players: &OwnPlayers) -> Vec<(String, Callback<MouseEvent>)> {
    let words = text::current_language().words();
    let Some(likeliest) = players.likeliest() else { return Vec::new() };
    let offer = |OwnPlayer { token, profile, tab, .. }: &OwnPlayer| {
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
        (label, ctx.link().callback(move |_| chosen(Choice::Player(token.clone()))))
    };
    let others = players.all().iter().filter(|player| player.token != likeliest.token);
    [likeliest].into_iter().chain(others).map(offer).collect()
}

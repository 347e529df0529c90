//! The pages, drawn from made-up snapshots.

use core::cell::RefCell;
use core::time::Duration;
use std::rc::Rc;

use game::result::MatchResult;
use game::rules::Tally;
use game::settings::Settings;
use game::stage::RoundId;
use game::team::Team;
use game::{
    Admission, Control, GameProfile, Phase, PlayerSnapshot, Snapshot, StartGate, TeamSnapshot,
};
use gloo::timers::future::TimeoutFuture;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Participation, Profile};
use seesaw_room::Connection;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, HtmlDocument, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::connecting::{Knocking, KnockingProps};
use super::{GameMenu, Lobby, Podium, Round, RoundResult};
use crate::browser::{document, reactions};
use crate::components::{Canvas, Invitation as InvitationCard, SharedLink};
use crate::view_model::{Best, Recording};

/// The number of tasks after which a test gives up waiting. Yew draws in the next task.
const TASKS: usize = 100;

const LINK: &str = "https://seesaw.example/#000000000005000000000000";

#[derive(Clone, PartialEq, Properties)]
struct PageProps {
    snapshot: Rc<Snapshot>,
    on_control: Callback<Control>,
}

/// Draws the page that the snapshot asks for.
#[component]
fn Page(props: &PageProps) -> Html {
    let PageProps { snapshot, on_control } = props;
    let reaction_switch = Html::default();
    let on_press = Callback::noop();
    match snapshot.phase {
        Phase::Lobby => {
            let invitation =
                html! { <InvitationCard link={link()} is_closed={snapshot.is_door_closed()} /> };
            html! {
                <>
                    <Lobby {snapshot} {invitation} reaction_switch={reaction_switch.clone()} sound_offer={None}
                        {on_control} {on_press} />
                    <GameMenu {snapshot} {reaction_switch} {on_control} />
                </>
            }
        }
        Phase::Result { .. } => {
            let best = Some(Best { balanced: 2, new: true });
            html! {
                <RoundResult {snapshot} recording={recorded(snapshot)} {best} reaction_switch={Some(reaction_switch)}
                    {on_control}>{ Html::default() }</RoundResult>
            }
        }
        Phase::Podium { .. } => html! {
            <>
                <Podium {snapshot} reaction_switch={Some(reaction_switch.clone())} challenge={Html::default()}
                    {on_control} />
                <GameMenu {snapshot} {reaction_switch} {on_control} />
            </>
        },
        _ => {
            let canvas = Canvas::default();
            canvas.advance(Rc::clone(snapshot));
            html! { <Round {snapshot} {canvas} {on_press} /> }
        }
    }
}

fn link() -> SharedLink {
    SharedLink { url: LINK.into(), local: false, on_copy: Callback::noop(), on_share: None }
}

/// The recording of a round of which this page saw the last five seconds.
fn recorded(snapshot: &Snapshot) -> Recording {
    let phase = Phase::Playing { left: Duration::from_secs(5) };
    let mut recording = Recording::default();
    recording.observe(&Snapshot { phase, ..snapshot.clone() });
    recording.observe(snapshot);
    recording
}

fn player(bits: u64, name: &str, positive: u64, negative: u64) -> PlayerSnapshot {
    let balanced = positive.min(negative);
    PlayerSnapshot {
        id: PlayerId::from_random(bits),
        name: Name::clean(name).unwrap(),
        colour: Colour::from(u8::try_from(bits).unwrap()),
        host: bits == 0,
        connected: true,
        round_trip: None,
        participation: Participation::Player,
        plays: true,
        team: None,
        chosen_team: None,
        ready: false,
        warm_up: (0, 0),
        positive,
        negative,
        balanced,
        value: i64::try_from(positive).unwrap() - i64::try_from(negative).unwrap(),
        points: bits * 7,
        total_balanced: balanced,
        is_proved: true,
        is_mechanical: false,
        is_removed: false,
        total_presses: positive + negative,
        rank: 1,
    }
}

/// The worked example of the rules, as Ana sees it.
fn snapshot(phase: Phase) -> Snapshot {
    Snapshot {
        invitation: Invitation::public(RoomId::from_random(5)),
        me: PlayerId::from_random(0),
        connection: Connection::Connected { server: true },
        host: Some(PlayerId::from_random(0)),
        phase,
        settings: Settings::default(),
        match_no: 1,
        round: 1,
        result: MatchResult::default(),
        players: vec![player(0, "Ana", 2, 4), player(1, "Ben", 5, 4)],
        away: game::Away::default(),
        contradicted: vec![],
        late: 0,
        pot: 7,
        pressed: Tally::default(),
        start: StartGate::Ready,
        next_in: None,
        awaits_host: false,
        deals_anew: false,
        is_cut_short: false,
        starts_late: false,
        wins: vec![],
        admission: None,
        teams: None,
    }
}

/// A page on the screen, until it is dropped.
struct Shown {
    root: Element,
    app: AppHandle<Page>,
    /// The wishes of the player so far, in order.
    wanted: Rc<RefCell<Vec<Control>>>,
}

impl Shown {
    async fn of(phase: Phase) -> Self {
        Self::at(snapshot(phase)).await
    }

    async fn at(snapshot: Snapshot) -> Self {
        let document = document();
        let root = document.create_element("div").unwrap();
        document.body().unwrap().append_child(&root).unwrap();
        let wanted: Rc<RefCell<Vec<Control>>> = Rc::default();
        let on_control = {
            let wanted = Rc::clone(&wanted);
            Callback::from(move |control| wanted.borrow_mut().push(control))
        };
        let props = PageProps { snapshot: Rc::new(snapshot), on_control };
        let app = yew::Renderer::<Page>::with_root_and_props(root.clone(), props).render();
        let shown = Self { root, app, wanted };
        shown.until("a heading", |shown| shown.find("h1").is_some()).await;
        shown
    }

    /// Draws another snapshot in the same place.
    async fn changes(&mut self, snapshot: Snapshot, what: &str, done: impl Fn(&Self) -> bool) {
        let wanted = Rc::clone(&self.wanted);
        let on_control = Callback::from(move |control| wanted.borrow_mut().push(control));
        self.app.update(PageProps { snapshot: Rc::new(snapshot), on_control });
        self.until(what, done).await;
    }

    async fn until(&self, what: &str, done: impl Fn(&Self) -> bool) {
        until(what, || done(self)).await;
    }

    fn find(&self, selector: &str) -> Option<Element> {
        self.root.query_selector(selector).unwrap()
    }

    fn click(&self, selector: &str) {
        self.find(selector).expect("it is there").unchecked_into::<HtmlElement>().click();
    }

    /// Clicks the button with this text.
    fn press(&self, label: &str) {
        let buttons = self.root.query_selector_all("button").unwrap();
        let mut buttons = (0..buttons.length()).filter_map(|at| buttons.item(at));
        let button = buttons.find(|it| it.text_content().as_deref() == Some(label));
        button.expect("it is there").unchecked_into::<HtmlElement>().click();
    }

    /// Steps to the next character in the open sheet, and waits for the one of this colour.
    async fn next_character(&self, colour: u8) {
        self.click("dialog[open] [aria-label='Next character']");
        let shown = format!("dialog[open] .mark[data-colour='{colour}']");
        self.until(&shown, |page| page.find(&shown).is_some()).await;
    }

    fn input(&self, selector: &str) -> HtmlInputElement {
        self.find(selector).expect("it is there").unchecked_into()
    }

    fn text(&self, selector: &str) -> String {
        self.find(selector).and_then(|element| element.text_content()).expect("it is there")
    }

    fn attribute(&self, selector: &str, name: &str) -> Option<String> {
        self.find(selector).expect("it is there").get_attribute(name)
    }
}

async fn until(what: &str, done: impl Fn() -> bool) {
    for _ in 0..TASKS {
        // On a busy machine Yew pauses between a page and the components in it.
        yew::scheduler::flush().await;
        if done() {
            return;
        }
        TimeoutFuture::new(0).await;
    }
    panic!("it did not appear: {what}");
}

impl Drop for Shown {
    fn drop(&mut self) {
        self.root.remove();
    }
}

#[wasm_bindgen_test]
async fn a_lobby_shows_its_link_and_its_players() {
    let lobby = Shown::of(Phase::Lobby).await;
    assert_eq!(lobby.text("h1"), "Lobby");
    assert_eq!(lobby.input("[aria-label='Link to this game']").value(), LINK);
    let code = lobby.attribute(".invite img", "src");
    assert!(
        code.is_some_and(|code| code.starts_with("data:image/svg+xml,")),
        "the link's secret goes to no server"
    );
    assert!(lobby.text(".crowd li").contains("Ana"));
    assert_eq!(lobby.text(".crowd .tags"), "you\u{a0}· host");
    assert!(lobby.find("[aria-label='Manage Ben']").is_some());
    assert!(lobby.find("[aria-label='Manage Ana']").is_none(), "a player does not remove itself");
}

#[wasm_bindgen_test]
async fn the_last_three_reactions_of_a_player_stay_when_the_page_is_drawn_again() {
    const OF_BEN: &str = "[data-player-name=Ben] .floating";
    let mut lobby = Shown::of(Phase::Lobby).await;
    let drawings = document().create_element("div").unwrap();
    lobby.root.before_with_node_1(&drawings).unwrap();
    for number in 1..=4 {
        drawings.set_inner_html(&format!("<i data-reaction='{number}'>{number}</i>"));
        reactions::show(PlayerId::from_random(1), number.try_into().unwrap());
    }
    drawings.remove();
    assert_eq!(lobby.text(OF_BEN), "234");
    let mut changed = snapshot(Phase::Lobby);
    changed.players.insert(1, player(2, "Cat", 0, 0));
    lobby.changes(changed, "Cat", |lobby| lobby.text(".crowd").contains("Cat")).await;
    assert_eq!(lobby.text(OF_BEN), "234");
}

#[wasm_bindgen_test]
async fn a_removal_takes_a_confirmation() {
    const OPEN: &str = "dialog[open]";
    let lobby = Shown::of(Phase::Lobby).await;
    lobby.press("Manage Ben");
    assert_eq!(lobby.text(&format!("{OPEN} h2")), "Manage Ben");
    lobby.click(&format!("{OPEN} [aria-label=Close]"));
    assert!(lobby.find(OPEN).is_none(), "it is cancelled");
    assert!(lobby.wanted.borrow().is_empty());

    lobby.press("Manage Ben");
    lobby.click(&format!("{OPEN} button.alarm"));
    assert!(lobby.find(OPEN).is_none(), "it is answered");
    assert_eq!(*lobby.wanted.borrow(), [Control::Remove(PlayerId::from_random(1))]);
}

#[wasm_bindgen_test]
async fn a_player_who_was_removed_on_the_podium_is_shown_but_can_not_be_managed() {
    for is_removed in [false, true] {
        let mut podium = snapshot(Phase::Podium { winners: vec![PlayerId::from_random(1)] });
        let me = podium.me;
        for guest in podium.players.iter_mut().filter(|player| player.id != me) {
            guest.is_removed = is_removed;
        }

        let page = Shown::at(podium).await;

        assert_eq!(page.text("h1"), "Ben wins the match");
        assert_eq!(page.find(".managed").is_none(), is_removed);
    }
}

#[wasm_bindgen_test]
async fn the_host_has_one_choice_of_who_may_join_and_leaving_comes_last() {
    let mut lobby = Shown::of(Phase::Lobby).await;
    lobby.click(".door label:last-of-type input");
    let closed = Snapshot { admission: Some(Admission::Closed), ..snapshot(Phase::Lobby) };
    lobby
        .changes(closed, "a closed door", |it| it.text(".door :checked + span") == "Nobody new")
        .await;
    lobby.click(".door label:nth-of-type(2) input");
    assert_eq!(*lobby.wanted.borrow(), [Admission::Closed, Admission::Ask].map(Control::Admit));
    assert!(lobby.find("[type=checkbox]").is_none());
    assert_eq!(lobby.text(".exits:last-child > :last-child"), "Leave");
}

#[wasm_bindgen_test]
async fn a_player_changes_its_name_and_takes_a_free_colour() {
    let lobby = Shown::of(Phase::Lobby).await;
    lobby.press("Change name and character");
    lobby.input("dialog[open] [name=name]").set_value("  Ann ");
    // Ben has the first colour after Ana's.
    lobby.next_character(2).await;
    lobby.click("dialog[open] .primary");
    let name = Name::clean("Ann").unwrap();
    let profile = Profile::new(name, Colour::from(2));
    assert_eq!(*lobby.wanted.borrow(), [Control::Profile(profile)]);
    assert!(lobby.find("dialog[open]").is_none(), "it is answered");
}

#[wasm_bindgen_test]
async fn a_chosen_colour_stays_when_another_player_takes_one() {
    let mut lobby = Shown::of(Phase::Lobby).await;
    lobby.press("Change name and character");
    lobby.next_character(2).await;
    let mut joined = snapshot(Phase::Lobby);
    joined.players.push(player(3, "Cid", 0, 0));
    lobby.changes(joined, "Cid", |lobby| lobby.text(".crowd").contains("Cid")).await;
    lobby.next_character(4).await;
}

#[wasm_bindgen_test]
async fn an_invisible_name_is_refused_with_a_message() {
    let lobby = Shown::of(Phase::Lobby).await;
    lobby.press("Change name and character");
    lobby.input("dialog[open] [name=name]").set_value(" \u{200b} ");
    lobby.click("dialog[open] .primary");
    let message = lobby.input("dialog[open] [name=name]").validation_message().unwrap();
    assert_eq!(message, "Please enter a name with visible characters.");
    assert!(lobby.wanted.borrow().is_empty());
}

#[wasm_bindgen_test]
async fn a_spectator_can_choose_to_play() {
    let mut watching = snapshot(Phase::Lobby);
    watching.players[0].participation = Participation::Spectator;
    let lobby = Shown::at(watching).await;
    assert_eq!(lobby.text(".preferences [aria-pressed=true]"), "Watch instead of playing");
    lobby.press("Watch instead of playing");
    let profile = Profile::new(Name::clean("Ana").unwrap(), Colour::from(0));
    assert_eq!(*lobby.wanted.borrow(), [Control::Profile(profile)]);
}

#[wasm_bindgen_test]
async fn text_that_the_host_is_typing_stays_when_a_player_joins() {
    let mut lobby = Shown::of(Phase::Lobby).await;
    lobby.input("[type=number]").set_value("7");
    let mut fuller = snapshot(Phase::Lobby);
    fuller.players.push(player(2, "Cat", 0, 0));
    lobby.changes(fuller, "Cat", |lobby| lobby.text(".crowd").contains("Cat")).await;
    assert_eq!(lobby.input("[type=number]").value(), "7");
}

#[wasm_bindgen_test]
async fn a_name_that_a_guest_is_typing_stays_when_it_becomes_the_host() {
    let mut guest = snapshot(Phase::Lobby);
    guest.host = Some(PlayerId::from_random(1));
    guest.start = StartGate::NotHost;
    let mut lobby = Shown::at(guest).await;
    lobby.press("Change name and character");
    lobby.input("dialog[open] [name=name]").set_value("Anna");
    let is_host = |lobby: &Shown| lobby.find(".settings").is_some();
    lobby.changes(snapshot(Phase::Lobby), "the settings", is_host).await;
    assert_eq!(lobby.input("dialog[open] [name=name]").value(), "Anna");
}

/// The match may start before the field is left.
#[wasm_bindgen_test]
async fn a_number_counts_while_it_is_typed_as_the_nearest_that_is_allowed() {
    let document = document().unchecked_into::<HtmlDocument>();
    let lobby = Shown::of(Phase::Lobby).await;
    lobby.click("button[aria-label=Settings]");
    let seconds = lobby.input(".settings label:nth-of-type(2) input");
    let wanted = |secs| Control::Settings(Settings::default().with_round_secs(secs));
    seconds.focus().unwrap();
    for typed in ["3", "30", "300"] {
        seconds.select();
        document.exec_command_with_show_ui_and_value("insertText", false, typed).unwrap();
    }
    assert_eq!(*lobby.wanted.borrow(), [5, 30].map(wanted));
    seconds.blur().unwrap();
    assert_eq!(seconds.value(), "60");
    assert_eq!(*lobby.wanted.borrow(), [5, 30, 60].map(wanted));
}

#[wasm_bindgen_test]
async fn a_player_without_a_choice_sees_the_team_that_it_is_dealt_and_can_change_it() {
    let mut teams = snapshot(Phase::Lobby);
    teams.settings = teams.settings.with_teams(true);
    teams.players[0].team = Some(Team::Right);
    teams.teams = Some([1, 2].map(|members| TeamSnapshot { members, ..TeamSnapshot::default() }));
    let lobby = Shown::at(teams).await;
    assert_eq!(lobby.text("[aria-label='Team Owl'] .name"), "Ana");
    lobby.press("Change team");
    let [Control::Profile(profile)] = &lobby.wanted.borrow()[..] else { panic!("no choice") };
    assert_eq!(profile.team(), Some(Team::Left));
}

#[wasm_bindgen_test]
async fn the_last_player_of_a_team_is_told_why_she_can_not_change() {
    let mut teams = snapshot(Phase::Lobby);
    teams.settings = teams.settings.with_teams(true);
    teams.players[0].team = Some(Team::Right);
    teams.teams = Some([TeamSnapshot { members: 1, ..TeamSnapshot::default() }; 2]);
    let lobby = Shown::at(teams).await;

    lobby.press("Change team");

    assert!(lobby.text("dialog[open] p").starts_with("Your team would have no player left"));
    assert!(lobby.wanted.borrow().is_empty());
}

#[wasm_bindgen_test]
async fn a_lobby_shows_the_quality_of_each_connection_and_what_it_waits_for() {
    let mut guest = snapshot(Phase::Lobby);
    guest.me = PlayerId::from_random(1);
    guest.start = StartGate::NotHost;
    guest.players[1].round_trip = Some(Duration::from_millis(900));
    let lobby = Shown::at(guest).await;
    assert_eq!(lobby.text("[data-player-name=Ben] .sign"), "slow connection");
    assert!(lobby.find("[data-player-name=Ana] .sign").is_none(), "its round trip is not known");
    assert_eq!(lobby.text(".actions .waiting"), "Waiting for Ana to start");
    assert_eq!(lobby.text(".rules-row .hint"), "3 rounds of 15 seconds.");
}

/// Runs JavaScript in the page, and returns its result as a number.
fn script(code: &str) -> Option<f64> {
    js_sys::eval(code).unwrap().as_f64()
}

#[wasm_bindgen_test]
async fn a_warning_is_shown_only_if_its_cause_outlasts_the_grace_time() {
    // The test rings the timers of one second itself. Other timers run as usual.
    script(
        "globalThis.grace = { timers: new Map(), set: setTimeout, clear: clearTimeout, last: 0 };
        setTimeout = (ring, ms) => ms === 1000 ? (grace.timers.set(--grace.last, ring), grace.last)
            : grace.set.call(window, ring, ms);
        clearTimeout = (id) => grace.timers.delete(id) || grace.clear.call(window, id);",
    );
    let a_second_passes = || script("grace.timers.forEach((ring) => ring()); grace.timers.clear()");
    let timers = |count| move |_: &Shown| script("grace.timers.size") == Some(count);
    let healthy = snapshot(Phase::Lobby);
    let broken =
        Snapshot { connection: Connection::Connected { server: false }, ..healthy.clone() };
    let mut lobby = Shown::at(healthy.clone()).await;

    lobby.changes(broken.clone(), "the grace time", timers(1.0)).await;
    assert_eq!(lobby.text(".trouble"), "");
    lobby.changes(healthy.clone(), "the end of the timer", timers(0.0)).await;
    assert_eq!(lobby.text(".trouble"), "");

    lobby.changes(broken, "another grace time", timers(1.0)).await;
    a_second_passes();
    lobby.until("the warning", |lobby| !lobby.text(".trouble").is_empty()).await;
    lobby.changes(healthy, "no warning", |lobby| lobby.text(".trouble").is_empty()).await;
    script("setTimeout = grace.set; clearTimeout = grace.clear");
}

#[wasm_bindgen_test]
async fn the_screen_stays_on_while_a_person_waits_to_be_let_in() {
    script(
        "globalThis.locks = 0;
        Object.defineProperty(navigator, 'wakeLock', { configurable: true, value: {
            request: async () => { locks += 1; return { release() { locks -= 1; } }; },
        } });",
    );
    let root = document().create_element("div").unwrap();
    let code = JoinCode::of(Invitation::public(RoomId::from_random(5)), 0);
    let props = KnockingProps {
        code,
        colour: Colour::from(0),
        is_heard: true,
        on_cancel: Callback::noop(),
    };
    let page = yew::Renderer::<Knocking>::with_root_and_props(root, props).render();
    until("a wake lock", || script("locks") == Some(1.0)).await;
    page.destroy();
    until("its release", || script("locks") == Some(0.0)).await;
    script("delete navigator.wakeLock");
}

#[wasm_bindgen_test]
async fn a_round_shows_the_time_and_all_counts() {
    script(
        "globalThis.drawn = {};
        globalThis.seesawDrawn = (name, left, right) => { drawn[name] = `${left} ${right}`; };
        globalThis.slots = document.head.appendChild(document.createElement('style'));
        slots.textContent = 'canvas { position: absolute } .course { height: 40px }'",
    );
    let round = Shown::of(Phase::Playing { left: Duration::from_millis(12_001) }).await;
    assert_eq!(round.text("h1"), "Round 1 of 3");
    assert_eq!(round.text("[role=timer][aria-label='Time left']"), "13");
    assert_eq!(round.text("[data-player-name='Ben'] .counts"), "←\u{202f}4 →\u{202f}5");
    assert_eq!(round.text("[data-player-name='Ben'] .balanced"), "4");
    assert_eq!(round.text(".pot strong"), "7");
    let drawn = || script("+(drawn.Ana === '4 2' && drawn.Ben === '4 5')") == Some(1.0);
    until("the counts on the canvas", drawn).await;
    script("delete globalThis.seesawDrawn; slots.remove()");
}

#[wasm_bindgen_test]
async fn a_name_is_text_wherever_it_is_shown() {
    const NAME: &str = "<i id=x>&amp;{0}";
    let winners = || vec![PlayerId::from_random(1)];
    let playing = Phase::Playing { left: Duration::from_secs(3) };
    let result = Phase::Result { winners: winners(), last: false };
    for phase in [Phase::Lobby, playing, result, Phase::Podium { winners: winners() }] {
        let mut snapshot = snapshot(phase);
        snapshot.players[1].name = Name::clean(NAME).unwrap();
        let page = Shown::at(snapshot).await;
        assert!(page.find("#x").is_none());
        assert!(page.text("main").contains(NAME));
    }
}

#[wasm_bindgen_test]
async fn a_player_who_must_wait_in_a_final_sees_no_green_light() {
    let mut round = snapshot(Phase::Playing { left: Duration::from_secs(14) });
    round.settings = round.settings.with_party(true);
    round.round = 3;
    for (starts_late, lamp, word) in [(true, "wait", "Wait…"), (false, "green", "Go!")] {
        let page = Shown::at(Snapshot { starts_late, ..round.clone() }).await;
        assert_eq!(page.attribute(".light", "data-light").as_deref(), Some(lamp));
        assert_eq!(page.text(".light"), word);
    }
}

#[wasm_bindgen_test]
async fn a_spectator_has_no_paddles() {
    let mut watching = snapshot(Phase::Playing { left: Duration::from_secs(9) });
    assert!(Shown::at(watching.clone()).await.find(".paddle").is_some());
    watching.players[0].plays = false;
    assert!(Shown::at(watching).await.find(".paddle").is_none());
}

#[wasm_bindgen_test]
async fn a_result_names_the_winner_and_what_was_won() {
    let winners = vec![PlayerId::from_random(1)];
    let mut shown = snapshot(Phase::Result { winners, last: false });
    let tally =
        |it: &PlayerSnapshot| (it.id, Tally { positive: it.positive, negative: it.negative });
    let round = (RoundId { match_no: 1, round_no: 1 }, shown.players.iter().map(tally).collect());
    shown.result = MatchResult::new(shown.settings, &[], [round]);

    let result = Shown::at(shown).await;

    assert_eq!(result.text("h1"), "Ben wins round 1");
    assert_eq!(
        result.text(".why"),
        "A score of 4 (←\u{202f}4,\u{a0}→\u{202f}5) takes the pot of 7 as points."
    );
    assert_eq!(result.attribute("[data-pot]", "data-pot").as_deref(), Some("7"));
    assert_eq!(result.text(".outlook"), "Beat your score of 2");
    assert_eq!(result.text(".note"), "New personal best");
    assert_eq!(result.text(".line-up [data-won] strong"), "4");
    assert_eq!(result.root.query_selector_all("tbody tr").unwrap().length(), 2);
    assert_eq!(
        result.attribute("[role='img']", "aria-label").as_deref(),
        Some("Score, second by second; 10 s: Ben\u{a0}(4); 15 s: Ben\u{a0}(4)")
    );
    assert_eq!(result.root.query_selector_all(".plot [data-colour]").unwrap().length(), 2);
    assert_eq!(result.text(".actions button"), "Next round");
}

#[wasm_bindgen_test]
async fn a_podium_has_steps_for_players_who_scored() {
    let mut snapshot = snapshot(Phase::Podium { winners: vec![PlayerId::from_random(1)] });
    snapshot.players[0].total_balanced = 0;
    let podium = Shown::at(snapshot).await;
    assert_eq!(podium.text("h1"), "Ben wins the match");
    assert_eq!(podium.root.query_selector_all(".steps li").unwrap().length(), 1);
    assert_eq!(podium.text(".steps [data-place='1'] .name"), "Ben");
    assert_eq!(podium.text(".steps [data-place='1'] b"), "7 points");
}

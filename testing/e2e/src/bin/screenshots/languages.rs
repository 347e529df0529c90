//! The pages with the most text, in other languages.

use std::rc::Rc;

use anyhow::Result;
use e2e::{Arrow::Left, Player, Role, Testbed};

use crate::{gallery::Gallery, players, stop_clocks_at};

/// The strings by which the screenshots find their way in a language.
struct Language {
    /// The language's own name, which is on its button.
    name: &'static str,
    /// The part of the names of its states.
    label: &'static str,
    your_name: &'static str,
    start_a_game: &'static str,
}

const SPANISH: Language = Language {
    name: "Español",
    label: "spanish",
    your_name: "Tu nombre",
    start_a_game: "Crear una partida",
};

const GERMAN: Language = Language {
    name: "Deutsch",
    label: "german",
    your_name: "Dein Name",
    start_a_game: "Spiel starten",
};

pub(crate) async fn in_spanish(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let players @ [host, guest] = &players(testbed, ["Inés", "Benjamín"]).await?;
    landing_and_lobby(gallery, host, guest, &SPANISH, [28, 29]).await?;
    host.browser().click(Role::Button, "Ajustes").await?;
    for (name, number) in [("Rondas", "1"), ("Segundos", "15")] {
        host.browser().fill(Role::Spinbutton, name, number).await?;
    }
    host.browser().close_sheets().await?;
    host.browser().click(Role::Button, "Empezar ya").await?;
    host.round().await?;
    host.press_alternately(9).await?;
    guest.press(Left, 3).await?;
    stop_clocks_at(players, "result").await?;
    host.result().await?;
    gallery.add(host, "30-result-spanish").await
}

pub(crate) async fn in_german(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let [host, guest] = players(testbed, ["Jürgen", "Annegret"]).await?;
    landing_and_lobby(gallery, &host, &guest, &GERMAN, [31, 32]).await
}

/// The host switches to another language, takes a screenshot of the landing page, and of the lobby
/// after a guest has joined.
async fn landing_and_lobby(
    gallery: &Gallery,
    host: &Rc<Player>,
    guest: &Rc<Player>,
    language: &Language,
    numbers: [u8; 2],
) -> Result<()> {
    let &Language { name, label, your_name, start_a_game } = language;
    let [landing, lobby] = numbers;
    host.open_landing_page().await?;
    host.browser().click_in_menu(Role::Button, name).await?;
    host.browser().fill(Role::Textbox, your_name, host.name()).await?;
    gallery.add(host, &format!("{landing}-landing-{label}")).await?;
    host.browser().click(Role::Button, start_a_game).await?;
    host.lobby().await?;
    let link = host.browser().address().await?;
    guest.join_game(&link).await?.wait_for_players(&[host.name(), guest.name()]).await?;
    gallery.add(host, &format!("{lobby}-lobby-{label}")).await
}

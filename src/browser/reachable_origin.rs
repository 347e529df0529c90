//! An origin that more friends can open, for a page that was opened at a local address such as `localhost`. The server
//! knows its public address, or else its addresses in the local network.

use crate::browser;
use crate::browser::address;
use crate::view_model::Reach;

/// The file that the server generates beside the page: `{"origins":["http://192.168.1.20:8080"]}`. The origin most
/// likely to work comes first.
const FILE: &str = "invite.json";

/// Asks the server for such an origin, and calls `on_answer` with it, or with `None` if the server knows no better one.
/// There is no answer if the page's own address is public, or if the site has no such file.
pub(crate) fn ask(on_answer: impl FnOnce(Option<String>) + 'static) {
    if browser::has_signalling() && Reach::of(&address::link_to_landing(None)) != Reach::Public {
        browser::spawn(async {
            if let Ok(answer) = browser::fetch(FILE, "json").await {
                on_answer(
                    browser::property(&browser::property(&answer, "origins"), "0").as_string(),
                );
            }
        });
    }
}

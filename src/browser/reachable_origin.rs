//! An origin that other machines can open, for a page that was opened at a loopback name such as
//! `localhost`. The server knows the addresses that it has in the local network.

use crate::browser;
use crate::browser::address;

/// The file that the server generates beside the page: `{"origins":["http://192.168.1.20:8080"]}`. The origin most
/// likely to work comes first.
const FILE: &str = "invite.json";

/// Asks the server for such an origin, and calls `found` with it. `found` is not called if other machines can already
/// open the page's address, or if the server knows no better origin.
pub(crate) fn ask(found: impl FnOnce(String) + 'static) {
    if address::is_local() {
        browser::spawn(async {
            if let Some(origin) = likeliest_origin().await {
                found(origin);
            }
        });
    }
}

/// `None` if there is no such file, or if it has another form.
async fn likeliest_origin() -> Option<String> {
    let answer = browser::fetch(FILE, "json").await.ok()?;
    browser::property(&browser::property(&answer, "origins"), "0").as_string()
}

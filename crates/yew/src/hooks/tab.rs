//! Chooses the player as which this tab enters a room: the one from before a reload, or a new one.

use js_sys::{Function, Promise};
use proof::hash::{Purpose, hash, truncated};
use protocol::delta::{Colour, Profile};
use protocol::id::RoomId;
use protocol::name::Name;
use room::Config;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

use super::address::Destination;
use crate::shell::identity::{self, Identity};
use crate::shell::keys::KeyPair;
use crate::shell::other_tabs::{ANSWER_MS, Probe};
use crate::shell::random;

/// All that a session needs to start.
pub(super) struct Entry {
    pub(super) config: Config,
    pub(super) keys: KeyPair,
    /// The id under which the tab stores its identity and its session.
    pub(super) stored_as: RoomId,
}

/// Enters as the stored player, or else as a new one with this `name`. Returns `None` if there is no key pair.
pub(super) async fn enter(application: &str, to: Destination, name: &str) -> Option<Entry> {
    let Destination { invitation, opening, .. } = to;
    // Two applications of one site must not read each other's sessions, even if they are given the same invitation.
    let digest =
        hash(Purpose::Transcript, &[invitation.to_string().as_bytes(), application.as_bytes()]);
    let stored_as = RoomId::from_random(u64::from_be_bytes(truncated(digest)));
    let player = returning_player(stored_as).await.unwrap_or_else(|| {
        identity::forget(stored_as);
        Identity::fresh(opening, profile(name))
    });
    player.save(stored_as);
    let keys = KeyPair::open(&player.token).await?;
    Some(Entry { config: player.config(invitation, stored_as, keys.public()), keys, stored_as })
}

/// The next incarnation of the stored player. There is none if this tab is a duplicate of one that is still open.
async fn returning_player(stored_as: RoomId) -> Option<Identity> {
    let player = Identity::load(stored_as)?;
    if identity::is_held(stored_as) && is_in_another_tab(&player.token).await {
        return None;
    }
    player.next_incarnation()
}

async fn is_in_another_tab(token: &str) -> bool {
    let mut probe = None;
    let answer = Promise::new(&mut |resolve: Function, _| {
        probe = Some(Probe::ask(token, ANSWER_MS, move |holder| {
            // A promise's `resolve` does not throw.
            let _ = resolve.call1(&JsValue::NULL, &holder.is_some().into());
        }));
    });
    JsFuture::from(answer).await.is_ok_and(|answer| answer.is_truthy())
}

/// A name in which nothing is visible gives way to one such as "Visitor 472".
fn profile(name: &str) -> Profile {
    let made_up = || Name::clean(&format!("Visitor {}", 100 + random::bits() % 900));
    let name = Name::clean(name).or_else(|_| made_up()).expect("letters are a name");
    Profile::new(name, Colour::default())
}

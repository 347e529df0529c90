//! Chooses the member as which this tab enters a room: the one from before, or a new one.
//!
//! A tab remembers its member across a reload. In a kept room the browser also stores one member, which the first
//! open tab takes. Each additional tab is a separate member with the same name, because a member can connect only once.

use js_sys::{Function, Promise};
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};
use seesaw_room::{Config, Opening};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;

use super::kept::{self, Record};
use super::key::RoomKey;
use super::person;
use crate::shell::identity::{self, Identity};
use crate::shell::keys::KeyPair;
use crate::shell::other_tabs::{ANSWER_MS, Probe};
use crate::shell::random;
use crate::shell::storage::Memory;

/// Which room a tab enters, and how.
#[derive(Clone, PartialEq)]
pub(super) struct RoomOptions {
    pub(super) application: String,
    pub(super) key: RoomKey,
    pub(super) is_kept: bool,
    pub(super) version: u32,
    /// How often another tab has taken this tab's member in a kept room.
    pub(super) times_replaced: u32,
}

/// All that a session needs to start.
pub(super) struct SessionInputs {
    pub(super) config: Config,
    pub(super) keys: KeyPair,
    /// The id under which the tab stores its identity and its session.
    pub(super) storage_id: RoomId,
    /// The record of a kept room, unless the device has failed.
    pub(super) record: Option<Record>,
    /// Whether the tab is the member of that record.
    pub(super) is_kept_member: bool,
    pub(super) person: PlayerId,
}

/// Chooses this tab's member, and loads its keys. In a kept room, that is the *kept member*, which is stored in
/// IndexedDB, unless another tab is using it. Otherwise it is the tab's member from before a reload, or a new member.
/// `name` is used only if no name is stored.
pub(super) async fn enter(options: &RoomOptions, name: &str) -> SessionInputs {
    let RoomOptions { application, key, is_kept, times_replaced, .. } = options;
    let opening = key.create_or_join(application);
    let storage_id = key.storage_id(application);
    let name = name_or_default(name);

    let mut record = None;
    let mut is_kept_member = false;
    if *is_kept {
        let is_used_by_other_tab = match kept::kept_member_token_in_use(storage_id) {
            Some(token) => is_in_another_tab(&token).await,
            None => false,
        };
        // A tab that has lost the kept member to another tab does not take it back.
        let may_use_kept_member = !is_used_by_other_tab && *times_replaced == 0;
        // If IndexedDB fails, go on without a record. The page reports the failure after its first storage request.
        record = kept::enter(application, *key, &name, opening, may_use_kept_member).await.ok();
        is_kept_member = may_use_kept_member && record.is_some();
    }

    let (member, keys) = match &record {
        Some(record) if is_kept_member => kept_member(record),
        Some(record) => member_of_tab(storage_id, Opening::Join, record.name.clone()).await,
        None => member_of_tab(storage_id, opening, name).await,
    };
    let config = member.config(key.invitation(application), storage_id, keys.public());

    // All tabs are the same person as the kept member, whichever member they entered as.
    let kept_keys = record.as_ref().map(|record| KeyPair::with_private_key(&record.private_key));
    let kept_id = kept_keys.map(|keys| PlayerId::of(config.invitation.room, keys.public()));
    let person = person::choose(storage_id, kept_id);
    SessionInputs { config, keys, storage_id, record, is_kept_member, person }
}

/// Makes the tab a new member at its next load. Its saved session stays, and is merged then.
pub(super) fn forget_member(storage_id: RoomId) {
    Memory::Tab.forget(&identity::identity_key(storage_id));
}

/// The identity and keys of the member that the browser keeps. Only the creator's first page load creates the room.
fn kept_member(record: &Record) -> (Identity, KeyPair) {
    let is_creating = record.is_creator && record.incarnation == 0;
    let member = Identity {
        incarnation: record.incarnation,
        token: record.token.clone(),
        opening: if is_creating { Opening::Create } else { Opening::Join },
        profile: Profile::new(record.name.clone(), Colour::default()),
    };
    (member, KeyPair::with_private_key(&record.private_key))
}

/// The identity and keys of a member that belongs to this tab alone: the one from before a reload, or else a new one.
async fn member_of_tab(storage_id: RoomId, opening: Opening, name: Name) -> (Identity, KeyPair) {
    let fresh = || Identity::fresh(opening, Profile::new(name, Colour::default()));
    let member = returning_member(storage_id).await.unwrap_or_else(fresh);
    member.save(storage_id);

    // If the stored key pair can't be opened, use one that lasts only for this page load.
    let for_this_page = || KeyPair::with_private_key(&random::secret().0);
    let keys = KeyPair::open(&member.token).await.unwrap_or_else(for_this_page);
    (member, keys)
}

/// The next incarnation of the stored member. There is none if this tab is a duplicate of one that is still open.
async fn returning_member(storage_id: RoomId) -> Option<Identity> {
    let member = Identity::load(storage_id)?;
    if identity::is_held(storage_id) && is_in_another_tab(&member.token).await {
        return None;
    }
    member.next_incarnation()
}

/// Asks the other tabs whether one of them is the member with this token. Waits at most [`ANSWER_MS`].
async fn is_in_another_tab(token: &str) -> bool {
    // Dropping the probe would withdraw the question, so it must outlive the closure.
    let mut probe = None;
    let answer = Promise::new(&mut |resolve: Function, _| {
        probe = Some(Probe::ask(token, ANSWER_MS, move |holder| {
            // A promise's `resolve` does not throw.
            let _ = resolve.call1(&JsValue::NULL, &holder.is_some().into());
        }));
    });
    JsFuture::from(answer).await.is_ok_and(|answer| answer.is_truthy())
}

/// Cleans up `name`. If nothing in it is visible, returns a name such as "Visitor 472".
fn name_or_default(name: &str) -> Name {
    let made_up = || Name::clean(&format!("Visitor {}", 100 + random::bits() % 900));
    Name::clean(name).or_else(|_| made_up()).expect("letters are a name")
}

//! The context that tells components about the person's device and the site.

use seesaw_protocol::name::Name;
use yew::prelude::*;

use crate::text::Keys;

/// What components must know to offer only what works here.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Device {
    /// The keys that hints name.
    pub(crate) keys: Keys,
    /// Whether the site has no signalling server, so that only games on this device can be played.
    pub(crate) lacks_server: bool,
    /// The name that an emptied field gets back.
    pub(crate) suggested_name: Option<Name>,
}

/// The device that the app provides. A program that draws single pages provides none.
#[hook]
pub(crate) fn use_device() -> Device {
    use_context().unwrap_or_default()
}

/// The keys that hints name.
#[hook]
pub(crate) fn use_keys() -> Keys {
    use_device().keys
}

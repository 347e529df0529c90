//! The app as a web site: its files, what the server writes into its page, and the routes for invitations.

mod assets;
mod counter_script;
mod csp;
mod encoding;
pub(crate) mod files;
pub(crate) mod frame_ancestor;
pub(crate) mod invite;
pub(crate) mod qr;
pub(crate) mod signalling_url;

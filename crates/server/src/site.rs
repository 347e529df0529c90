//! Serves the app's files, writes the server's settings into `index.html`, and answers the routes for invitations.

mod assets;
mod counter_script;
mod csp;
mod encoding;
pub(crate) mod files;
pub(crate) mod frame_ancestor;
pub(crate) mod invite;
pub(crate) mod qr;
pub(crate) mod signalling_url;

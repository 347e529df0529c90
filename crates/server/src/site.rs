//! Serves the game or the folder of `--dist`, writes the server's settings into pages, and answers the routes for
//! invitations.
//!
//! [`files`] is the handler. It finds a file in the [`assets`], which are embedded or in a [`folder`]. A [`page`] gets
//! the server's settings and a policy. Values that are derived from a folder's files, such as compressed [`copies`],
//! are computed once and cached in a [`memo`].

pub(crate) mod allowance;
mod assets;
mod copies;
pub(crate) mod csp;
mod disk;
mod encoding;
pub(crate) mod files;
mod folder;
pub(crate) mod frame_ancestor;
mod html;
pub(crate) mod invite;
mod memo;
mod names;
pub(crate) mod page;
pub(crate) mod private;
pub(crate) mod qr;
pub(crate) mod signalling_url;
mod tags;
mod target;

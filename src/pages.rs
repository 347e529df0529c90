//! The pages: components that draw a snapshot and report what the player wants through callbacks.
//! They know Yew, the view model and the texts, and touch no network, storage or clock.

mod commentary;
mod connecting;
mod duel;
mod failure;
mod from_snapshot;
mod game_menu;
mod join;
mod landing;
mod lobby;
mod parts;
mod podium;
mod result;
mod round;
mod solo_result;
mod tv;
mod undecided;

pub use crate::components::SharedLink;
pub use crate::view_model::{Best, Emphasis, Recording};
pub(crate) use connecting::{awaiting_host, before_lab, connecting, knocking};
pub(crate) use duel::Duel;
pub(crate) use failure::failure;
pub use from_snapshot::{game_menu, lobby, podium, result};
pub(crate) use game_menu::GameMenu;
pub(crate) use join::Join;
pub(crate) use landing::Landing;
pub(crate) use lobby::Lobby;
pub(crate) use podium::Podium;
pub(crate) use result::RoundResult;
pub use round::round;
pub(crate) use solo_result::SoloResult;
pub(crate) use tv::tv;
pub(crate) use undecided::{undecided, undecided_on_tv};

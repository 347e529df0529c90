//! The pages: Yew components that each fill the window. A page shows its properties, usually a snapshot of the game,
//! and reports the player's choices through callbacks. It uses no network, storage or clock.

mod commentary;
mod connecting;
mod duel;
mod failure;
mod game_menu;
mod join;
mod landing;
mod lobby;
mod parts;
mod podium;
mod public_servers;
mod result;
mod round;
mod solo_result;
#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;
mod tv;
mod undecided;

pub(crate) use connecting::{Connecting, Door, KnockingProps};
pub(crate) use duel::Duel;
pub(crate) use failure::FailurePage;
pub(crate) use game_menu::GameMenu;
pub(crate) use join::Join;
pub(crate) use landing::Landing;
pub(crate) use lobby::Lobby;
pub(crate) use podium::Podium;
pub(crate) use public_servers::{PublicServersOffer, ServeCommand};
pub(crate) use result::RoundResult;
pub(crate) use round::Round;
pub(crate) use solo_result::SoloResult;
pub(crate) use tv::Tv;
pub(crate) use undecided::{Undecided, undecided_on_tv};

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
mod result;
mod round;
mod solo_result;
mod tv;
mod undecided;

pub use crate::compat::Emphasis;
pub use crate::compat::pages::{game_menu, lobby, podium, result, round};
pub use crate::components::SharedLink;
pub use crate::view_model::{Best, Recording};
pub(crate) use connecting::{Connecting, Door};
pub use connecting::{Knocking, KnockingProps};
pub(crate) use duel::Duel;
pub(crate) use failure::FailurePage;
pub(crate) use game_menu::GameMenu;
pub(crate) use join::Join;
pub(crate) use landing::Landing;
pub(crate) use lobby::Lobby;
pub(crate) use podium::Podium;
pub(crate) use result::RoundResult;
pub(crate) use round::Round;
pub(crate) use solo_result::SoloResult;
pub(crate) use tv::Tv;
pub(crate) use undecided::{Undecided, undecided_on_tv};

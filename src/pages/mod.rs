//! The pages: functions that draw a snapshot and report what the player wants through callbacks.
//! They know Yew, the view model and the texts, and touch no network, storage or clock.

mod commentary;
mod connecting;
mod failure;
mod game_menu;
mod landing;
mod lobby;
mod parts;
mod podium;
mod result;
mod round;
mod tv;
mod undecided;

pub use crate::components::SharedLink;
pub use crate::view_model::{Best, Emphasis, Recording};
pub(crate) use connecting::{before_lab, connecting, knocking};
pub(crate) use failure::failure;
pub use game_menu::game_menu;
pub(crate) use game_menu::practice_menu;
pub(crate) use landing::{Entrance, challenge, join, landing};
pub use lobby::lobby;
pub use podium::podium;
pub use result::result;
pub(crate) use result::{Occasion, result_of};
pub use round::round;
pub(crate) use tv::tv;
pub(crate) use undecided::{undecided, undecided_on_tv};

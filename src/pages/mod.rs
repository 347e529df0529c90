//! The pages: functions that draw a snapshot and report what the player wants through callbacks.
//! They know Yew, the view model and the texts, and touch no network, storage or clock.

mod commentary;
mod connecting;
mod failure;
mod landing;
mod lobby;
mod parts;
mod players;
mod podium;
mod result;
mod round;
mod sharing;
mod tv;
mod undecided;

pub use crate::components::SharedLink;
pub use crate::view_model::{Best, Emphasis, Recording};
pub(crate) use connecting::connecting;
pub(crate) use failure::failure;
pub(crate) use landing::{join, landing};
pub use lobby::lobby;
pub use podium::podium;
pub use result::result;
pub use round::round;
pub(crate) use sharing::ways_to_share;
pub(crate) use tv::tv;
pub(crate) use undecided::{undecided, undecided_on_tv};

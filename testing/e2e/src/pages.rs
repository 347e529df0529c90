//! The pages of the app as page objects: what a player can do and see on each. Elements are found
//! by the English strings of the app; what is not text is read from data attributes.

mod failure;
mod join;
mod landing;
mod lobby;
mod podium;
mod result;
mod round;
mod sheets;
mod table;

pub use failure::Failure;
pub use join::Join;
pub use landing::Landing;
pub use lobby::Lobby;
pub use podium::Podium;
pub use result::{ResultRow, RoundResult};
pub use round::{Round, Score};

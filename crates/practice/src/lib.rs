//! Bots to practise against, and an in-memory network that connects them with a player's session. The app uses them to
//! run a practice game in one tab. The tests in `testing/sessions` use the same network.
//!
//! The crate is sans-IO, as [`game`] is: time comes in as a value and randomness as a seed. Each bot
//! is a [`game::Session`] that speaks the real protocol with the player's session. A player and
//! three bots play a round:
//!
//! ```
//! use core::time::Duration;
//! use game::{Action, Control, Phase, Session};
//! use seesaw_room::{Config, Opening};
//! use practice::{Opponent, Practice};
//! use seesaw_proof::key::Secret;
//! use seesaw_protocol::id::RoomId;
//! use seesaw_protocol::invitation::Invitation;
//! use seesaw_protocol::time::Instant;
//! use seesaw_room::Input;
//! use seesaw_room::engine::{Driven, Task};
//!
//! /// Carries out what the session asks for, and delivers what that brings about, as the app's
//! /// driver does.
//! fn settle(session: &mut Session, practice: &mut Practice, now: Instant) {
//!     loop {
//!         while let Some(task) = session.poll_task() {
//!             if let Task::Command(command) = task {
//!                 practice.carry_out(command);
//!             }
//!         }
//!         let Some(input) = practice.poll_input(now) else { return };
//!         session.handle_input(now, input);
//!     }
//! }
//!
//! let mut now = Instant::from_micros(0);
//! let game = RoomId::from_random(1);
//! let bots = ["Ben", "Cleo", "Dan"].into_iter().zip(1..);
//! let profiles = bots.map(|(name, colour)| seesaw_room::profile(name, colour).expect("a fine name"));
//! let opponents = profiles.map(Opponent::Simulated);
//! let key = seesaw_proof::ideal::key(2);
//! let mut practice = Practice::new(game, key, opponents, 42, now);
//! let config = Config {
//!     invitation: Invitation::public(game),
//!     key,
//!     incarnation: 0,
//!     token: String::new(),
//!     profile: seesaw_room::profile("Ada", 0).expect("a fine name"),
//!     opening: Opening::Create,
//!     saved: None,
//!     saved_age: Duration::ZERO,
//!     seed: 3,
//!     secret: Secret([4; 32]),
//! };
//! let mut session = Session::new(config, now);
//! settle(&mut session, &mut practice, now);
//! assert_eq!(session.snapshot(now).players.len(), 4);
//!
//! session.act(now, Action::Control(Control::Start));
//! settle(&mut session, &mut practice, now);
//! // Virtual time: it jumps from one wake-up to the next until the result is there.
//! while !matches!(session.snapshot(now).phase, Phase::Result { .. }) {
//!     now = [session.next_wake(), practice.next_wake()].into_iter().flatten().min().unwrap();
//!     practice.tick(now);
//!     session.handle_input(now, Input::Tick);
//!     settle(&mut session, &mut practice, now);
//! }
//! let snapshot = session.snapshot(now);
//! assert!(snapshot.players[0].points > 0, "the best bot wins the pot");
//! assert_eq!(snapshot.players[3].name.as_str(), "Ada", "who pressed no key is last");
//! ```
//!
//! [`Practice::adaptive`] makes the bots follow the player's pace, and in a [`Practice::duel`] a second person at
//! the same device takes their place. A [`Ghost`] is a round that a person has played, which a bot plays again.
//!
//! The main types are [`Practice`] (the bots around a session) and [`Loopback`] (their network).

mod attention;
mod bot;
mod ghost;
mod loopback;
mod opponent;
mod pacer;
mod practice;
pub mod random;
mod signatures;
mod user;

pub use attention::Attention;
pub use ghost::{GHOST_LETTERS, Ghost, GhostError};
pub use loopback::Loopback;
pub use opponent::Opponent;
pub use practice::Practice;
pub use signatures::{IDEAL, Signatures};
pub use user::User;

//! The state of the lab, in plain Rust without the browser or Yew.
//!
//! A [`History`] lists the reader's actions, such as a press or the delivery of a message. Replaying it gives a
//! [`World`] of replicas and messages, which supplies every number on the page. To compare two ways of merging, the lab
//! replays the same history under another [`Rule`].

mod action;
mod assessment;
mod history;
mod link;
mod replica;
mod rule;
mod scene;
mod state;
mod table;
mod world;

pub(crate) use action::{Action, Side};
pub(crate) use assessment::Assessment;
pub(crate) use history::{History, MAX_ACTIONS, REPLICAS, Setup};
pub(crate) use link::{LinkError, Situation};
pub(crate) use replica::Replica;
pub(crate) use rule::{Payload, Rule};
pub(crate) use scene::{Place, SCENES};
pub(crate) use state::{CLOCK_ERROR_S, NODE};
pub(crate) use table::{Column, Label, Table};
pub(crate) use world::{Fate, Message, World};

/// A replica, by its place in the row, from 0.
pub(crate) type Id = usize;

//! Brings the server up to date with a kept room that no page has open.

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{ROOM_BYTES, Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::Store;
use super::client::{Next, StoreClient};
use crate::shared::error::Error;
use crate::shared::value::Value;

/// Reads the device, reads the server, and writes to the server what it lacks. It never writes to the device.
#[derive(Debug)]
pub struct Upload<V: Value> {
    value: V,
    /// The highest timestamp of the pieces that were read.
    timestamp: RoomTime,
    device: StoreClient<V::Delta>,
    server: StoreClient<V::Delta>,
    step: Step,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    ReadDevice,
    ReadServer,
    WriteServer,
}

impl<V: Value> Upload<V> {
    /// `key` encrypts the room's pieces. `seed` is random, and is used for nothing else.
    #[must_use]
    pub fn new(key: Secret, seed: &Secret, now: Instant) -> Self {
        Self {
            value: V::default(),
            timestamp: RoomTime::default(),
            device: StoreClient::new(None, seed, now),
            server: StoreClient::new(Some(key), seed, now),
            step: Step::ReadDevice,
        }
    }

    /// The next request, or `None` once the server has all that the device has.
    pub fn next_request(&mut self, now: Instant) -> Option<(Store, Request)> {
        let (store, client) = match self.step {
            Step::ReadDevice => (Store::Device, &mut self.device),
            Step::ReadServer if !self.server.has_unsent() => return None,
            Step::ReadServer | Step::WriteServer => (Store::Server, &mut self.server),
        };
        match client.advance(now, self.timestamp, &self.value) {
            Next::Send(request) => Some((store, request)),
            // Only tidying can be left, which the room's next visitor does.
            Next::WakeAt(_) | Next::AwaitResponse => None,
        }
    }

    /// Handles the response to the last request.
    ///
    /// # Errors
    ///
    /// The store has refused the request, or has data that this page can't read. The upload has then failed.
    pub fn handle_response(&mut self, now: Instant, response: Response) -> Result<(), Error> {
        let is_from_device = self.step == Step::ReadDevice;
        let client = if is_from_device { &mut self.device } else { &mut self.server };
        let update = client.receive::<V>(now, Some(response));
        // A forged piece is ignored, and holds nothing back.
        if let Some(&error) = update.errors.iter().find(|error| **error != Error::Forged) {
            return Err(error);
        }

        self.timestamp = self.timestamp.max(update.timestamp);
        if let Some(delta) = update.delta {
            self.value.merge(&delta, update.bytes, ROOM_BYTES)?;
            if is_from_device {
                self.server.queue(now, &delta, true);
            }
        }

        match self.step {
            Step::ReadDevice => self.step = Step::ReadServer,
            Step::ReadServer => self.step = Step::WriteServer,
            // The server has dropped what it had. An upload does not wait to write again.
            Step::WriteServer if self.server.has_unsent() => {
                return Err(Error::NotKept(Refusal::Failed));
            }
            Step::WriteServer => {}
        }
        Ok(())
    }
}

//! Brings the server up to date with a kept room that no page has open.

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{ROOM_BYTES, Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::Store;
use super::client::StoreClient;
use super::piece::PieceCipher;
use crate::shared::error::Error;
use crate::shared::limits::{DEVICE_PACING, SERVER_PACING};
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
        let client =
            |key, pacing| StoreClient::new::<V>(PieceCipher::new(key, seed.clone()), pacing, now);
        Self {
            value: V::default(),
            timestamp: RoomTime::default(),
            device: client(None, DEVICE_PACING),
            server: client(Some(key), SERVER_PACING),
            step: Step::ReadDevice,
        }
    }

    /// The next request, or `None` once the server has all that the device has.
    pub fn next_request(&mut self, now: Instant) -> Option<(Store, Request)> {
        if self.step == Step::ReadDevice {
            return Some((
                Store::Device,
                self.device.start_request(now, self.timestamp, &self.value),
            ));
        }
        if !self.server.has_unsent() && !self.server.has_rewrites() {
            return None;
        }
        Some((Store::Server, self.server.start_request(now, self.timestamp, &self.value)))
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
            // Nothing paces these requests, so a server that drops what it gets is not asked again.
            Step::WriteServer if self.server.has_unsent() => {
                return Err(Error::NotKept(Refusal::Failed));
            }
            Step::WriteServer => {}
        }
        Ok(())
    }
}

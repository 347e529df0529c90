//! Limits a client's hand-off to the number of presses that a person could have made since the previous one.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::error::Refusal;
use crate::ids::ClientId;
use crate::limits::{HAND_OFF, HANDS, PRESSES_PER_SECOND};
use crate::value::Value;

/// A rate limit for each client. After a hand-off, a client is *busy* for as long as the fastest person would need for
/// those presses. A client with rare, small hand-offs is forgotten within seconds, and every client within an hour.
///
/// New ids cost a client nothing, so this limits only clients that keep their id. The server has a separate limit for
/// each address.
#[derive(Debug, Default)]
pub(crate) struct Hands {
    busy_until: BTreeMap<ClientId, Instant>,
    by_end: BTreeSet<(Instant, ClientId)>,
}

impl Hands {
    /// The time until which the client would be busy if it handed over `amount` now.
    ///
    /// # Errors
    /// [`Refusal::TooMuch`] if `amount` is too large for one hand-off, and [`Refusal::TooFast`] if it exceeds the
    /// client's rate limit.
    pub(crate) fn judge(
        &self,
        now: Instant,
        client: ClientId,
        amount: Value,
    ) -> Result<Instant, Refusal> {
        let presses = u64::try_from(amount.total()).unwrap_or(u64::MAX);
        if presses > HAND_OFF {
            return Err(Refusal::TooMuch { max: HAND_OFF });
        }
        let free = self.busy_until.get(&client).map_or(now, |end| *end.max(&now));
        let end = free + time_for(presses);
        match end.saturating_since(now + time_for(HAND_OFF)) {
            Duration::ZERO => Ok(end),
            retry_after => Err(Refusal::TooFast { retry_after }),
        }
    }

    /// Records that a hand-off keeps the client busy until `end`.
    pub(crate) fn occupy(&mut self, client: ClientId, end: Instant) {
        if let Some(former) = self.busy_until.insert(client, end) {
            self.by_end.remove(&(former, client));
        }
        self.by_end.insert((end, client));
        if self.busy_until.len() > HANDS {
            self.forget_first();
        }
    }

    /// Forgets the clients that are no longer busy.
    pub(crate) fn expire(&mut self, now: Instant) {
        while self.by_end.first().is_some_and(|(end, _)| *end <= now) {
            self.forget_first();
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.busy_until.len()
    }

    fn forget_first(&mut self) {
        if let Some((_, client)) = self.by_end.pop_first() {
            self.busy_until.remove(&client);
        }
    }
}

fn time_for(presses: u64) -> Duration {
    Duration::from_micros(presses * 1_000_000 / u64::from(PRESSES_PER_SECOND))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_brings_what_hands_can_press_and_is_forgotten() {
        let now = Instant::from_micros(0);
        let client = ClientId(1);
        let mut hands = Hands::default();
        let half = Value { p: HAND_OFF / 4, n: HAND_OFF / 4 };
        for _ in 0..2 {
            let end = hands.judge(now, client, half).unwrap();
            hands.occupy(client, end);
        }
        let retry_after = Duration::from_mins(30);
        assert_eq!(hands.judge(now, client, half), Err(Refusal::TooFast { retry_after }));
        assert!(hands.judge(now + retry_after, client, half).is_ok());
        let more = Value { p: HAND_OFF, n: 1 };
        assert_eq!(hands.judge(now, client, more), Err(Refusal::TooMuch { max: HAND_OFF }));
        let max = Value { p: u64::MAX, n: u64::MAX };
        assert_eq!(hands.judge(now, client, max), Err(Refusal::TooMuch { max: HAND_OFF }));
        hands.expire(now + Duration::from_hours(1));
        assert_eq!(hands.len(), 0);
        assert_eq!(hands.by_end.len(), 0);
    }

    #[test]
    fn the_number_of_clients_is_bounded() {
        let mut hands = Hands::default();
        for number in 0..HANDS as u64 + 5 {
            hands.occupy(ClientId(number.into()), Instant::from_micros(number));
        }
        assert_eq!(hands.len(), HANDS);
        assert_eq!(hands.by_end.len(), HANDS);
        assert!(!hands.busy_until.contains_key(&ClientId(4)));
    }
}

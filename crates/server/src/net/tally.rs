//! How often the server relayed or refused something since it started, for the operator's metrics and log.

use std::sync::atomic::{AtomicU64, Ordering};

use tracing::info;

/// Why a client's connection, request or message was refused or dropped. [`Refusal::ALL`] lists all reasons.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Refusal {
    /// A connection, because its source address has as many as it may.
    ConnectionsOfAddress,
    /// A connection, because the server has as many as it may.
    Connections,
    /// A request, because its source address sent too many requests or messages.
    RequestsOfAddress,
    /// A client, because its source address has registered as many as it may.
    ClientsOfAddress,
    /// A client, because the realm is full.
    Clients,
    /// A client, because its id is taken.
    IdTaken,
    /// A client, because its parameters are missing, invalid or too long.
    InvalidParameters,
    /// A message for an absent peer, because a queue was full.
    WaitingMessage,
    /// A message for a client that reads slowly, because its outbox was full.
    OutboxMessage,
    /// A message that is not one of the protocol, or is too long; its socket is closed.
    InvalidMessage,
    /// Not refused, but delayed: the messages of a client that sends more than it may.
    Throttled,
}

impl Refusal {
    /// All reasons, in the order of their declaration.
    pub const ALL: [Self; 11] = [
        Self::ConnectionsOfAddress,
        Self::Connections,
        Self::RequestsOfAddress,
        Self::ClientsOfAddress,
        Self::Clients,
        Self::IdTaken,
        Self::InvalidParameters,
        Self::WaitingMessage,
        Self::OutboxMessage,
        Self::InvalidMessage,
        Self::Throttled,
    ];

    /// The reason as a label of a metric.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::ConnectionsOfAddress => "connections_of_address",
            Self::Connections => "connections",
            Self::RequestsOfAddress => "requests_of_address",
            Self::ClientsOfAddress => "clients_of_address",
            Self::Clients => "clients",
            Self::IdTaken => "id_taken",
            Self::InvalidParameters => "invalid_parameters",
            Self::WaitingMessage => "waiting_message",
            Self::OutboxMessage => "outbox_message",
            Self::InvalidMessage => "invalid_message",
            Self::Throttled => "throttled",
        }
    }
}

/// How often something happened since the server started. The numbers only grow.
#[derive(Debug, Default)]
pub struct Tally {
    refused: [AtomicU64; Refusal::ALL.len()],
    relayed: AtomicU64,
}

impl Tally {
    /// How often something was refused for this reason.
    #[must_use]
    pub fn refused(&self, refusal: Refusal) -> u64 {
        self.refused[refusal as usize].load(Ordering::Relaxed)
    }

    /// How many messages were relayed to a connected client.
    #[must_use]
    pub fn relayed(&self) -> u64 {
        self.relayed.load(Ordering::Relaxed)
    }

    /// Counts a refusal.
    pub(crate) fn count_refused(&self, refusal: Refusal) {
        self.refused[refusal as usize].fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn count_relayed(&self) {
        self.relayed.fetch_add(1, Ordering::Relaxed);
    }

    /// Logs what was refused since the last call with the same `logged`.
    pub(crate) fn log_refused(&self, logged: &mut [u64; Refusal::ALL.len()]) {
        let refused = self.refused_since(logged);
        if !refused.is_empty() {
            info!(refused, "refused or delayed in the last ten seconds");
        }
    }

    /// Formats the count of each kind of refusal since the last call with the same `logged`, and updates `logged`.
    /// Empty if nothing was refused.
    fn refused_since(&self, logged: &mut [u64; Refusal::ALL.len()]) -> String {
        let mut text = Vec::new();
        for (refusal, logged) in Refusal::ALL.into_iter().zip(logged) {
            let count = self.refused(refusal);
            if count > *logged {
                text.push(format!("{} {}", count - *logged, refusal.label()));
            }
            *logged = count;
        }
        text.join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_has_a_counter_and_a_label_of_its_own() {
        let tally = Tally::default();
        for (nth, refusal) in Refusal::ALL.into_iter().enumerate() {
            assert_eq!(refusal as usize, nth);
            tally.count_refused(refusal);
            assert_eq!(tally.refused(refusal), 1);
        }
        let mut logged = [0; Refusal::ALL.len()];
        assert!(tally.refused_since(&mut logged).starts_with("1 connections_of_address, 1 con"));
        assert_eq!(tally.refused_since(&mut logged), "");
        let mut labels = Refusal::ALL.map(Refusal::label).to_vec();
        labels.sort_unstable();
        labels.dedup();
        assert_eq!(labels.len(), Refusal::ALL.len());
        tally.count_relayed();
        assert_eq!(tally.relayed(), 1);
    }
}

//! What can go wrong with the stream, in words for the operator.

use std::error::Error;
use std::path::PathBuf;

use async_nats::jetstream::context::{PublishError, PublishErrorKind, RequestError};
use async_nats::jetstream::stream::RawMessageError;
use async_nats::jetstream::{self, ErrorCode};

use crate::kept::index::FORMAT;

/// Advice for a leaf node, which must use the hub's stream because a realm has only one.
const AT_A_LEAF: &str = "a leaf node must have no JetStream of its own, and must name the hub's JetStream domain in \
                         `default_js_domain`, as in deploy/nats";

/// Why the stream can't be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum Fault {
    #[error("NATS is not connected")]
    Disconnected,
    #[error(
        "no JetStream answers for this account; {AT_A_LEAF}, and its line to the hub must be up; start any other \
         nats-server with `--jetstream --store_dir FOLDER`"
    )]
    NoJetStream,
    #[error(
        "another stream takes the messages of these rooms, so each stream would miss changes; {AT_A_LEAF}"
    )]
    Rival,
    #[error("there is no stream {0}; check `--nats-realm` and the account")]
    NoStream(String),
    #[error(
        "the rooms of {} have moved to another stream than this one; check `--nats` and `--nats-realm`, or run `rooms \
         restore --nats URL` with a backup of that stream{}",
        file.display(),
        outdated.as_ref().map(|it| format!(", or else with {}", it.display())).unwrap_or_default()
    )]
    OtherStream { file: PathBuf, outdated: Option<PathBuf> },
    #[error("the stream was rolled back or replaced while it was read; run the command again")]
    RolledBack,
    #[error("the stream has no leader")]
    NoLeader,
    #[error(
        "the stream {0} is not a store of rooms in format {FORMAT}; a newer version may have made it"
    )]
    Foreign(String),
    #[error(
        "the stream can't be set up for {0} NATS servers (see `--keep-replicas` and `--max-kept-size`): {1}"
    )]
    Setup(usize, jetstream::Error),
    #[error(
        "a cluster of NATS {0} loses confirmed changes when one of its servers fails; upgrade to nats-server 2.10.27 \
         or newer, or give `--keep-replicas 1`"
    )]
    OldCluster(String),
    #[error(
        "the stream would lose rooms: it needs storage in files, retention by limits, and no `max_age`; change that \
         with `nats stream edit`, or back the rooms up, delete the stream and restore them"
    )]
    Forgetful,
    #[error("the stream would discard rooms at its limits; set its `discard` to `new`: {0}")]
    Discarding(jetstream::Error),
    #[error(
        "the stream would discard rooms at its limits; start a node, which sets its `discard` to `new`"
    )]
    DiscardsOld,
    #[error("JetStream has no space: {0}")]
    Full(PublishError),
    #[error("JetStream has not confirmed a change; its disk may be full, so see the log of NATS")]
    Unconfirmed,
    #[error("the stream has reached its `max_bytes`")]
    AtLimit,
    #[error(
        "the stream is damaged, because a part of a room is missing; restore an earlier backup, or restart a node, \
         which then counts that part as gone"
    )]
    Damaged,
    #[error("a room changes faster than it can be read")]
    Restless,
    #[error("JetStream is too slow")]
    Slow,
    #[error("JetStream: {0}")]
    Refused(#[from] jetstream::Error),
    #[error("JetStream: {0}")]
    Request(#[from] RequestError),
    #[error("JetStream: {0}")]
    Read(#[from] RawMessageError),
    #[error("JetStream: {0}")]
    Write(PublishError),
}

impl From<PublishError> for Fault {
    fn from(error: PublishError) -> Self {
        match code(&error) {
            Some(
                ErrorCode::ACCOUNT_RESOURCES_EXCEEDED
                | ErrorCode::INSUFFICIENT_RESOURCES
                | ErrorCode::STORAGE_RESOURCES_EXCEEDED
                | ErrorCode::STREAM_STORE_FAILED,
            ) => Self::Full(error),
            _ if error.kind() == PublishErrorKind::TimedOut => Self::Unconfirmed,
            _ => Self::Write(error),
        }
    }
}

/// JetStream's reason for refusing a message.
pub(super) fn code(error: &PublishError) -> Option<ErrorCode> {
    error.source()?.downcast_ref().map(jetstream::Error::error_code)
}

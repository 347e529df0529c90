//! Creates the stream, and checks that it and its servers are set up to lose nothing.

use std::time::Duration;

use async_nats::HeaderMap;
use async_nats::header::NATS_EXPECTED_STREAM;
use async_nats::jetstream::ErrorCode;
use async_nats::jetstream::stream::{Config, DiscardPolicy, Info, RetentionPolicy, StorageType};
use futures_util::StreamExt;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::fault::Fault;
use super::stream::Stream;
use crate::kept::index::FORMAT;

/// How many servers of a cluster hold the stream by default. With three, one may fail.
const REPLICAS: usize = 3;

/// A new stream's `max_bytes` is not reduced further once it is this small.
const MIN_BYTES: i64 = 64 << 10;

/// How long to wait for a response from a stream in another region, before creating a stream in this region.
const FAR_ANSWER: Duration = Duration::from_secs(1);

/// The replication and the size that the operator has configured for the stream.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Shape {
    /// `None` for three in a cluster, and otherwise one.
    pub(crate) replicas: Option<usize>,
    /// The size of all rooms.
    pub(crate) bytes: u64,
}

/// Fetches the stream's info. Fails if the stream is not a store of rooms in this format.
pub(super) async fn open(stream: &Stream) -> Result<Info, Fault> {
    let info = stream.info().await?;
    let is_ours = info.config.description == Some(description());
    if is_ours { Ok(info) } else { Err(Fault::Foreign(stream.name.clone())) }
}

/// Fetches the stream's info, after creating the stream if it does not exist.
pub(super) async fn open_or_create(stream: &Stream, shape: Shape) -> Result<Info, Fault> {
    match open(stream).await {
        Err(Fault::NoStream(_)) => {}
        opened => return opened,
    }
    let is_taken = has_listeners(stream, 1, FAR_ANSWER).await?;
    if !is_taken {
        create(stream, shape).await?;
    }
    // The listener may be the stream that another node has just created.
    match open(stream).await {
        Err(Fault::NoStream(_)) if is_taken => Err(Fault::Rival),
        opened => opened,
    }
}

/// Creates the stream. If NATS refuses the configuration, adjusts it and tries again. The stream gets a size limit only
/// if the account requires one, because NATS reserves that much space.
async fn create(stream: &Stream, shape: Shape) -> Result<(), Fault> {
    let mut config = Config {
        name: stream.name.clone(),
        description: Some(description()),
        subjects: vec![format!("{}.>", stream.prefix)],
        max_messages_per_subject: 1,
        discard: DiscardPolicy::New,
        num_replicas: shape.replicas.unwrap_or(REPLICAS),
        ..Config::default()
    };
    while let Err(error) = stream.call::<IgnoredAny>("CREATE", &json!(config)).await? {
        match error.error_code() {
            ErrorCode::STREAM_REPLICAS_NOT_SUPPORTED
                if shape.replicas.is_none() && config.num_replicas > 1 =>
            {
                // Reset the size limit too, because a single replica may get more space than each of three.
                config.num_replicas = 1;
                config.max_bytes = 0;
            }
            ErrorCode::STREAM_MAX_BYTES_REQUIRED if config.max_bytes == 0 => {
                // Rooms may fill only seven eighths of a stream. The clamp prevents an overflow when NATS multiplies
                // the limit.
                config.max_bytes = (shape.bytes.clamp(1, 1 << 50).div_ceil(7) * 8).cast_signed();
            }
            ErrorCode::STORAGE_RESOURCES_EXCEEDED | ErrorCode::STREAM_MAX_STREAM_BYTES_EXCEEDED
                if config.max_bytes > MIN_BYTES =>
            {
                config.max_bytes -= config.max_bytes / 8;
            }
            _ => return Err(Fault::Setup(config.num_replicas, error)),
        }
    }
    Ok(())
}

/// Lets `replicas` servers hold the stream, if the operator has chosen a number. Returns the stream's new info.
pub(super) async fn set_replicas(
    stream: &Stream,
    info: Info,
    replicas: Option<usize>,
) -> Result<Info, Fault> {
    let Some(replicas) = replicas.filter(|it| *it != info.config.num_replicas) else {
        return Ok(info);
    };
    match update(stream, "num_replicas", replicas.into()).await {
        Err(Fault::Refused(error)) => Err(Fault::Setup(replicas, error)),
        Err(fault) => Err(fault),
        Ok(()) => open(stream).await,
    }
}

/// Changes one setting of the stream. The others pass through as JSON, because the client does not know all of them.
pub(super) async fn update(stream: &Stream, setting: &str, value: Value) -> Result<(), Fault> {
    #[derive(serde::Deserialize)]
    struct Described {
        config: serde_json::Map<String, Value>,
    }
    let Described { mut config } = stream.call("INFO", &json!({})).await??;
    config.insert(setting.to_owned(), value);
    let IgnoredAny = stream.call("UPDATE", &config.into()).await??;
    Ok(())
}

/// Whether at least `count` streams listen on the rooms' subjects and respond to a probe in time. The probe names a
/// stream that does not exist, so each stream responds with a refusal and stores nothing.
pub(super) async fn has_listeners(
    stream: &Stream,
    count: usize,
    within: Duration,
) -> Result<bool, Fault> {
    let client = &stream.client;
    let inbox = stream.client.new_inbox();
    let answers = client.subscribe(inbox.clone()).await.map_err(|_| Fault::Disconnected)?;
    let subject = format!("{}.probe", stream.prefix);
    let mut headers = HeaderMap::new();
    headers.insert(NATS_EXPECTED_STREAM, "no.stream");
    let sent = client.publish_with_reply_and_headers(subject, inbox, headers, Vec::new().into());
    sent.await.map_err(|_| Fault::Disconnected)?;
    // NATS itself answers with a status if nobody listens.
    let answers = answers.take_while(|answer| std::future::ready(answer.status.is_none()));
    Ok(answers.take(count).take_until(sleep(within)).count().await == count)
}

/// Fails if the stream's settings or the version of NATS can lose confirmed changes.
pub(super) fn check_durability(stream: &Stream, info: &Info) -> Result<(), Fault> {
    let config = &info.config;
    // A client learns only the version of the server that it is connected to. That of a leaf node says nothing about
    // the cluster that holds the stream.
    let server = stream.client.server_info();
    let holders = info.cluster.as_ref().and_then(|cluster| cluster.name.as_ref());
    let is_holder = server.jetstream && server.cluster.as_ref() == holders;
    // The copies of an older cluster can drift apart after a refused message or a change of leader.
    if config.num_replicas > 1 && is_holder && !stream.client.is_server_compatible(2, 10, 27) {
        return Err(Fault::OldCluster(server.version));
    }
    let forgets = !config.max_age.is_zero()
        || config.storage != StorageType::File
        || config.retention != RetentionPolicy::Limits;
    if forgets { Err(Fault::Forgetful) } else { Ok(()) }
}

/// The stream's description, which names its format.
fn description() -> String {
    format!("Seesaw's kept rooms, format {FORMAT}")
}

//! Carries the messages between the nodes of the counter over [NATS](https://nats.io), core publish
//! and subscribe.
//!
//! NATS drops messages silently while a subscriber reconnects, and when a slow subscriber's buffer is full. The nodes'
//! stores are the source of truth. So the node is notified of each new connection and each overflow, and then compares
//! its state with the other nodes.

use std::sync::Arc;

use async_nats::{ConnectOptions, Event, Subscriber};
use futures_util::StreamExt;
use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;
use tracing::warn;
use world_counter::Input;

use super::handle::WorldCounter;
use crate::nats::client::{NatsConfig, connect, publish};
use crate::nats::login::NatsLogin;

/// Carries messages until `stop` is cancelled.
pub(crate) async fn serve(
    config: NatsConfig,
    login: NatsLogin,
    counter: WorldCounter,
    mut outgoing: mpsc::Receiver<Vec<u8>>,
    stop: CancellationToken,
) {
    let doubtful = Arc::new(Notify::new());
    let noticed = Arc::clone(&doubtful);
    let on_event = move |event: &Event| {
        if matches!(event, Event::Connected | Event::SlowConsumer(_)) {
            noticed.notify_one();
        }
    };
    let name = format!("seesaw counter {}", counter.status().incarnation);
    let options = ConnectOptions::new().name(name).no_echo();
    let Some(client) = connect(&config, &login, options, on_event).await else { return };
    let subject = format!("{}.counter", config.realm);
    let messages = match client.subscribe(subject.clone()).await {
        Ok(messages) => messages,
        Err(error) => return warn!(%error, "NATS can't be used; the counter stays alone"),
    };
    let receiving = receive(messages, &counter, &doubtful);
    let publishing = async {
        while let Some(message) = outgoing.recv().await {
            publish(&client, subject.clone(), message).await;
        }
    };
    tokio::select! {
        () = receiving => {}
        () = publishing => {}
        () = stop.cancelled() => {}
    }
}

/// Forwards incoming messages to the node. While the node is busy, the subscription buffers them, and reports an
/// overflow through `doubtful`.
async fn receive(mut messages: Subscriber, counter: &WorldCounter, doubtful: &Notify) {
    loop {
        let input = tokio::select! {
            () = doubtful.notified() => Input::BusConnected,
            message = messages.next() => match message {
                Some(message) => Input::Message { bytes: message.payload.into() },
                None => return,
            },
        };
        if !counter.tell(input).await {
            return;
        }
    }
}

//! The latest update of each counter that has subscribers. Counters without subscribers cost nothing here.

use std::collections::HashMap;
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::Instant;
use world_counter::{CounterName, Value};

use super::live::Update;
use super::value::value_json;

/// The keep-alive interval for subscribers. Proxies close an idle connection after a minute.
const SILENCE: Duration = Duration::from_secs(20);

#[derive(Debug, Default)]
pub(super) struct Followers {
    followed: HashMap<CounterName, Followed>,
    is_closed: bool,
}

#[derive(Debug)]
struct Followed {
    updates: watch::Sender<Update>,
    updated: Instant,
}

impl Followers {
    /// Subscribes to the counter `name`, whose current value is `value`. `None` after `close`.
    pub(super) fn follow(
        &mut self,
        name: &CounterName,
        value: Value,
    ) -> Option<watch::Receiver<Update>> {
        if self.is_closed {
            return None;
        }
        let followed = self.followed.entry(name.clone()).or_insert_with(|| Followed {
            updates: watch::Sender::new(update(name, value)),
            updated: Instant::now(),
        });
        Some(followed.updates.subscribe())
    }

    /// Sends the new value to the counter's subscribers. `value` is called only if the counter is followed.
    pub(super) fn publish(&mut self, name: &CounterName, value: impl FnOnce() -> Value) {
        if let Some(followed) = self.followed.get_mut(name) {
            followed.updates.send_replace(update(name, value()));
            followed.updated = Instant::now();
        }
    }

    /// Removes counters without subscribers, and resends each value that has not been sent for `SILENCE`.
    pub(super) fn sweep(&mut self) {
        let now = Instant::now();
        self.followed.retain(|_, followed| {
            if now >= followed.updated + SILENCE {
                followed.updates.send_modify(|_| {});
                followed.updated = now;
            }
            !followed.updates.is_closed()
        });
    }

    /// Ends all subscriptions.
    pub(super) fn close(&mut self) {
        *self = Self { followed: HashMap::new(), is_closed: true };
    }
}

fn update(name: &CounterName, value: Value) -> Update {
    Update::new(&value_json(name, value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_value_is_repeated_while_somebody_follows_it_and_then_forgotten() {
        let mut followers = Followers::default();
        let name = "a".parse().expect("a name");
        let updates = followers.follow(&name, Value::default()).expect("it is open");
        followers.sweep();
        assert!(!updates.has_changed().expect("it is kept"));
        tokio::time::advance(SILENCE).await;
        followers.sweep();
        assert!(updates.has_changed().expect("it is kept"));
        drop(updates);
        followers.sweep();
        assert!(followers.followed.is_empty());
    }
}

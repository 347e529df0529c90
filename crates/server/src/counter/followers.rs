//! The counters that somebody follows, each with its newest update. Others cost nothing here.

use std::collections::HashMap;
use std::time::Duration;

use ::counter::{CounterName, Value};
use tokio::sync::watch;
use tokio::time::Instant;

use super::live::Update;
use super::value::value_json;

/// The longest silence towards subscribers. Proxies close a connection after a minute.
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
    /// The updates of a counter that has `value` now; `None` if the counter has stopped.
    pub(super) fn follow(
        &mut self,
        name: &CounterName,
        value: Value,
    ) -> Option<watch::Receiver<Update>> {
        let new = || Followed {
            updates: watch::Sender::new(update(name, value)),
            updated: Instant::now(),
        };
        (!self.is_closed)
            .then(|| self.followed.entry(name.clone()).or_insert_with(new).updates.subscribe())
    }

    /// Tells the followers of a counter its `value`, which is asked for only if there are any.
    pub(super) fn publish(&mut self, name: &CounterName, value: impl FnOnce() -> Value) {
        if let Some(followed) = self.followed.get_mut(name) {
            followed.updates.send_replace(update(name, value()));
            followed.updated = Instant::now();
        }
    }

    /// Forgets the counters that nobody follows any more, and repeats the values that are old.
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
        let (mut followers, name) = (Followers::default(), "a".parse().expect("a name"));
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

//! A value of the node's own state whose changes stay invisible to others until they are durable.

/// A value in three versions: the last committed one, the one that is being committed, and the working one, which
/// includes all later changes.
#[derive(Debug)]
pub(crate) struct Staged<T> {
    committed: T,
    in_flight: Option<T>,
    working: T,
    /// Whether the working value must be written.
    is_changed: bool,
}

impl<T: Clone> Staged<T> {
    /// A value that the store contains already.
    pub(crate) fn new(committed: T) -> Self {
        Self { working: committed.clone(), committed, in_flight: None, is_changed: false }
    }

    /// The durable value.
    pub(crate) fn committed(&self) -> &T {
        &self.committed
    }

    /// The value with all changes.
    pub(crate) fn working(&self) -> &T {
        &self.working
    }

    /// Changes the working value. `change` returns whether it changed something.
    ///
    /// # Errors
    /// Returns the error of `change`, which must leave the value unchanged when it fails.
    pub(crate) fn change<E>(
        &mut self,
        change: impl FnOnce(&mut T) -> Result<bool, E>,
    ) -> Result<(), E> {
        self.is_changed |= change(&mut self.working)?;
        Ok(())
    }

    /// Replaces the working value.
    pub(crate) fn set(&mut self, value: T) {
        self.working = value;
        self.is_changed = true;
    }

    /// Replaces the value, and forgets the committed one. Others may see the new value at once.
    pub(crate) fn renew(&mut self, value: T) {
        *self = Self { is_changed: true, ..Self::new(value) };
    }

    /// Whether there is something to write.
    pub(crate) const fn is_changed(&self) -> bool {
        self.is_changed
    }

    /// Begins a commit. Returns the value to write, if it has changed.
    pub(crate) fn stage(&mut self) -> Option<&T> {
        if core::mem::take(&mut self.is_changed) {
            self.in_flight = Some(self.working.clone());
        }
        self.in_flight.as_ref()
    }

    /// The commit is durable.
    pub(crate) fn commit(&mut self) {
        if let Some(value) = self.in_flight.take() {
            self.committed = value;
        }
    }

    /// Undoes a failed commit, and all changes made since it began. The next commit writes the value again, because the
    /// store may contain the failed write after all.
    pub(crate) fn roll_back(&mut self) {
        self.is_changed |= self.in_flight.take().is_some();
        if self.is_changed {
            self.working = self.committed.clone();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn raise(staged: &mut Staged<u32>) {
        let raised = staged.change(|value| {
            *value += 1;
            Ok::<_, ()>(true)
        });
        raised.unwrap();
    }

    #[test]
    fn a_commit_covers_the_changes_before_it_only() {
        let mut staged = Staged::new(0);
        raise(&mut staged);
        assert_eq!(staged.stage(), Some(&1));
        raise(&mut staged);
        assert_eq!(*staged.committed(), 0);
        assert_eq!(*staged.working(), 2);
        staged.commit();
        assert_eq!(*staged.committed(), 1);
        assert_eq!(*staged.working(), 2);
        assert_eq!(staged.stage(), Some(&2));
        staged.commit();
        assert_eq!(staged.stage(), None);
    }

    /// The store may have kept the failed commit, which would then be mixed with older rows.
    #[test]
    fn a_failed_commit_is_undone_and_written_again() {
        let mut staged = Staged::new(0);
        raise(&mut staged);
        staged.stage();
        raise(&mut staged);
        staged.roll_back();
        assert_eq!(*staged.working(), 0);
        assert_eq!(staged.stage(), Some(&0));
    }
}

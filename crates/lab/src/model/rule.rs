//! The choices of how replicas merge and what they send.

/// What a replica keeps, and what it does with a state that it receives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rule {
    /// The PN-Counter: the maximum for each entry.
    Maximum,
    /// The received state replaces the local state.
    Overwrite,
    /// The table with the later time wins as a whole.
    LastWriter,
    /// The received counts are added to the local counts.
    Add,
    /// The maximum of one signed number for each replica, without a second counter.
    Signed,
    /// One set, merged by union. A removal simply deletes the element.
    Union,
    /// A set of additions and a set of removals.
    PairOfSets,
    /// A handoff counter, with one node and its clients.
    Handoff,
    /// A set in which a removal cancels only the additions that it has seen.
    ObservedRemove,
}

impl Rule {
    /// All rules, in the order of their declaration.
    pub(crate) const ALL: [Self; 9] = [
        Self::Maximum,
        Self::Overwrite,
        Self::LastWriter,
        Self::Add,
        Self::Signed,
        Self::Union,
        Self::PairOfSets,
        Self::Handoff,
        Self::ObservedRemove,
    ];

    /// The rules with which this one is compared, itself included. A history is possible under all of them or none.
    pub(crate) const fn rivals(self) -> &'static [Self] {
        match self {
            Self::Maximum | Self::Overwrite | Self::LastWriter | Self::Add => {
                &[Self::Maximum, Self::Overwrite, Self::LastWriter, Self::Add]
            }
            Self::Signed => &[Self::Signed, Self::Maximum],
            Self::Union | Self::PairOfSets | Self::ObservedRemove => {
                &[Self::Union, Self::PairOfSets, Self::ObservedRemove]
            }
            Self::Handoff => &[Self::Handoff],
        }
    }

    /// Whether a press adds or removes an element.
    pub(crate) const fn is_of_sets(self) -> bool {
        matches!(self, Self::Union | Self::PairOfSets | Self::ObservedRemove)
    }
}

/// What a message carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Payload {
    Whole,
    /// Only the entries that the receiver lacks at the time of sending. A state without deltas is sent whole.
    Delta,
}

impl Payload {
    pub(crate) const ALL: [Self; 2] = [Self::Whole, Self::Delta];
}

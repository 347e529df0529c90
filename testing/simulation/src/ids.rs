//! The ids of what the simulator itself makes: tabs, machines, connection ends and sockets. Each is
//! an index that is given out once and never reused.

use core::fmt;

macro_rules! index {
    ($(#[$attribute:meta])* $visibility:vis struct $name:ident;) => {
        $(#[$attribute])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        $visibility struct $name(usize);

        impl $name {
            pub(crate) const fn new(index: usize) -> Self {
                Self(index)
            }

            /// The position among all of its kind, counted from zero.
            #[must_use]
            $visibility const fn index(self) -> usize {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

index! {
    /// A browser tab on a machine of its own.
    pub struct TabId;
}

index! {
    /// A machine on the network: each tab's, and the signalling server's.
    pub(crate) struct MachineId;
}

index! {
    /// One end of a peer connection.
    pub(crate) struct EndId;
}

index! {
    /// A socket to the signalling server.
    pub(crate) struct SocketNo;
}

impl From<TabId> for MachineId {
    fn from(tab: TabId) -> Self {
        Self(tab.0)
    }
}

//! Each mistake with `#[shared]` gets one error.

use delta_crdt::{Counter, Shared};

#[derive(Shared)]
struct SameName {
    likes: Counter,
    #[shared(rename = "likes")]
    stars: Counter,
}

#[derive(Shared)]
struct UnknownOption {
    #[shared(alias = "likes")]
    stars: Counter,
}

#[derive(Shared)]
#[shared(rename = "Other")]
struct OnTheStruct;

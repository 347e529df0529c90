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

#[derive(Shared, Default, serde::Deserialize)]
#[serde(default)]
struct LostOnImport {
    #[shared(rename = "likes")]
    stars: Counter,
}

/// No mistake.
#[derive(Shared, Default, serde::Deserialize)]
#[serde(default)]
struct KeptOnImport {
    #[shared(rename = "likes")]
    #[serde(alias = "likes")]
    stars: Counter,
    #[shared(rename = "views")]
    #[serde(rename = "views")]
    visits: Counter,
}

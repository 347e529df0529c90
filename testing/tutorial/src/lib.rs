//! The code of the tutorial, as doc tests. They are in a package of their own, because a published package can't read
//! files outside its folder.

#[cfg(doctest)]
#[doc = include_str!("../../../docs/ROOMS.md")]
struct Tutorial;

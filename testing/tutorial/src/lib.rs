//! The code of the tutorial, as doc tests. They are in a package of their own, because a published package can't read
//! files outside its folder.

// To add an example:
//
// 1. Copy `examples/shared-counter`, and give the package the name of its new folder. `cargo xtask test packages`
//    builds every folder of `examples/` from the packaged library.
// 2. Add an `[[example]]` and its dependencies to `testing/tutorial/Cargo.toml`, so that the lints see the example.

#[cfg(doctest)]
#[doc = include_str!("../../../docs/ROOMS.md")]
struct Tutorial;

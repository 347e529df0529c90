//! Fuzz targets. They are this package's tests, one target each. `cargo test -p fuzz` gives each a short
//! run on random bytes. `cargo xtask fuzz --minutes N` lets libFuzzer search for inputs that reach
//! further code, for as long as one likes.

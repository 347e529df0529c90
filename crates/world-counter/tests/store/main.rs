//! Tests of the store through its public interface.

mod crashes;
mod large;

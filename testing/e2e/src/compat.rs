//! The names that earlier releases used, so that programs written against them still compile.

pub use crate::testbed::{
    run_scenario as named_story, run_test as story, run_test_alone as story_alone,
    run_test_on_internet as story_on_internet,
};

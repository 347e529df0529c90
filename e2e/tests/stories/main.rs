//! The stories: end-to-end tests with real browsers, one a test. The testbed decides how many run at a
//! time, whatever the number of test threads.

mod appearance;
mod challenge;
mod clocks;
mod console;
mod devices;
mod failure_page;
mod faults;
mod frames;
mod host_migration;
mod input;
mod intent;
mod join_code;
mod links;
mod lobby;
mod membership;
mod names;
mod networks;
mod page_checks;
mod party_flow;
mod party_rules;
mod peerjs;
mod preconnection;
mod redraws;
mod relay;
mod released;
mod service_worker;
mod small_screens;
mod static_hosting;
mod teams_and_twists;
mod television;
mod trust;
mod turn;
mod unseen;
mod whole_match;
mod world_counter;

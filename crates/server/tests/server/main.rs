//! Tests of the server over real sockets. Each test starts its own server on a free port and waits
//! for messages, never for a fixed time.

mod codes;
#[cfg(target_os = "linux")]
mod container;
mod counter;
mod counter_api;
mod counter_connections;
mod counter_faults;
#[cfg(unix)]
mod counter_files;
mod counter_on_demand;
mod counter_owner;
mod counter_released;
mod deploy;
mod domain;
mod files;
#[cfg(target_os = "linux")]
mod health_command;
mod http;
mod ice;
mod invitation;
mod kept;
mod nats_login;
mod nodes;
mod operation;
mod program;
mod regions;
mod relay;
mod released;
#[cfg(unix)]
mod restart;
mod secrets;
mod security;
mod signalling;
mod site;
#[cfg(unix)]
mod socket_log;
mod support;
#[cfg(target_os = "linux")]
mod systemd;

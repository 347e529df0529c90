//! Finds the name under which the crate that is being compiled reaches `delta-crdt`.

use std::{env, fs};

use proc_macro_crate::{FoundCrate, crate_name};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};

/// The path of `delta-crdt`: the crate itself, or its re-export in one of the two crates above it.
///
/// A manifest also lists dependencies that are off, or are only for tests or another target. The
/// compiler's arguments say which ones are there. An editor has no such arguments, and gets the
/// lowest crate in the manifest.
pub(crate) fn path() -> TokenStream {
    let packages =
        [("delta-crdt", quote!()), ("seesaw-room", quote!(::crdt)), ("seesaw-yew", quote!(::crdt))];
    let listed = packages.into_iter().filter_map(|(package, module)| match crate_name(package) {
        Ok(FoundCrate::Name(name)) => Some((name, module)),
        Ok(FoundCrate::Itself) | Err(_) => None,
    });
    let arguments = compiler_arguments();
    let is_there = |name: &str| {
        let start = format!("{name}=");
        arguments.iter().any(|it| it.trim_start_matches("--extern=").starts_with(&start))
    };
    let Some((name, module)) = listed.min_by_key(|(name, _)| !is_there(name)) else {
        return quote!(::delta_crdt);
    };
    let name = format_ident!("{name}");
    quote!(::#name #module)
}

/// An argument that begins with `@` names a file with further arguments.
fn compiler_arguments() -> Vec<String> {
    let mut arguments = Vec::new();
    for argument in env::args_os().map(|it| it.to_string_lossy().into_owned()) {
        match argument.strip_prefix('@').map(fs::read_to_string) {
            Some(Ok(file)) => arguments.extend(file.lines().map(str::to_owned)),
            _ => arguments.push(argument),
        }
    }
    arguments
}

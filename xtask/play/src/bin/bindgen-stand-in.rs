//! Replaces the command `wasm-bindgen` for trunk, using the library that xtask has compiled anyway. It writes the
//! same files as that command, but is not optimised, and knows only the options that trunk 0.21 passes.

use std::path::PathBuf;

use anyhow::{Result, bail};
use clap::{Parser, ValueEnum};
use wasm_bindgen_cli_support::Bindgen;

/// A stand-in for wasm-bindgen
#[derive(Parser)]
#[command(name = "wasm-bindgen", version = &*wasm_bindgen_shared::version().leak())]
#[expect(clippy::struct_excessive_bools, reason = "the switches of the real command")]
struct Options {
    input: PathBuf,
    #[arg(long)]
    target: Target,
    #[arg(long)]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: String,
    #[arg(long)]
    keep_debug: bool,
    #[arg(long)]
    no_demangle: bool,
    #[arg(long)]
    no_typescript: bool,
    #[arg(long)]
    reference_types: bool,
    /// Has no effect in the real command either, whose scripts find out whether the browser has weak references
    #[arg(long)]
    weak_refs: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Target {
    Bundler,
    Deno,
    NoModules,
    Nodejs,
    Web,
}

fn main() -> Result<()> {
    let options = match Options::try_parse() {
        Err(error) if error.use_stderr() => {
            bail!(
                "this is only a stand-in, and `cargo xtask setup` installs the real wasm-bindgen\n{error}"
            )
        }
        // Clap returns the output of `--version` and `--help` as an error too.
        Err(output) => output.exit(),
        Ok(options) => options,
    };

    let mut bindgen = Bindgen::new();
    match options.target {
        Target::Bundler => bindgen.bundler(true),
        Target::Deno => bindgen.deno(true),
        Target::NoModules => bindgen.no_modules(true),
        Target::Nodejs => bindgen.nodejs(true),
        Target::Web => bindgen.web(true),
    }?;
    if options.reference_types {
        #[expect(deprecated, reason = "the real command does the same")]
        bindgen.reference_types(true);
    }
    bindgen.input_path(options.input).out_name(&options.out_name).omit_default_module_path(false);
    bindgen.keep_debug(options.keep_debug).demangle(!options.no_demangle);
    bindgen.typescript(!options.no_typescript).generate(options.out_dir)
}

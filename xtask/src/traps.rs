//! Replaces the functions that report a panic by traps.
//!
//! In the browser a panic ends the app in any case, and the page then says so
//! (`seesaw::browser::crash`). The report of a panic is a text for developers: its format strings,
//! file names and formatting code are a fiftieth of what a player downloads. A trap names the place
//! as well, in the stack of the `RuntimeError` in the console. Rust can do this itself only with a
//! standard library built for it (`panic = "immediate-abort"`), which stable Rust does not have.
//!
//! Implementations of [`Debug`](std::fmt::Debug) become traps too, because only the report of a panic
//! prints them. The app itself must not, and `cargo xtask invariants` searches its sources for it.

use std::collections::HashSet;

use anyhow::{Context, Result, ensure};
use rustc_demangle::demangle;
use wasm_encoder::{
    CodeSection, Function, Module, NameMap, NameSection,
    reencode::{Error, Reencode, utils},
};
use wasmparser::{FunctionBody, KnownCustom, Name, NameSectionReader, Parser, Payload, TypeRef};

/// The beginnings of the paths of functions that report a panic. None of them returns.
const REPORTS: [&str; 18] = [
    "alloc::raw_vec::capacity_overflow",
    "alloc::raw_vec::handle_error",
    "<alloc::vec::Vec<_, _>>::insert_mut::assert_failed",
    "<alloc::vec::Vec<_, _>>::remove::assert_failed",
    "core::cell::lazy::panic_poisoned",
    "core::cell::panic_already",
    "core::option::expect_failed",
    "core::option::unwrap_failed",
    "core::panicking::",
    "core::result::unwrap_failed",
    "core::slice::copy_from_slice_impl::len_mismatch_fail",
    "core::slice::index::slice_index_fail",
    "core::str::slice_error_fail",
    "std::panicking::begin_panic",
    "std::panicking::panic_with_hook",
    "std::thread::local::panic_access_error",
    // Called by nothing but the functions above, through pointers that wasm-opt can't see.
    "<std::panicking::",
    "console_error_panic_hook::hook",
];

/// Parts of the paths of functions that print a value for developers.
const DEBUG_OUTPUT: [&str; 2] = [" as core::fmt::Debug>::fmt", "core::fmt::builders::"];

/// The module with traps in place of the functions that report a panic, and with names of functions
/// that are readable paths, as wasm-bindgen leaves them. wasm-opt orders functions by their names.
///
/// # Errors
/// `wasm` is not a module with the names of its functions, or none of them reports a panic.
pub(crate) fn in_place_of_panics(wasm: &[u8]) -> Result<Vec<u8>> {
    let reports = reports(wasm).context("can't read the app's functions")?;
    ensure!(!reports.is_empty(), "the app has no names of functions, or no panics");
    let mut module = Module::new();
    let mut traps = Traps { next: imported_functions(wasm)?, reports };
    traps
        .parse_core_module(&mut module, Parser::new(0), wasm)
        .map_err(|error| anyhow::anyhow!("can't rewrite the app: {error}"))?;
    Ok(module.finish())
}

/// Copies a module, except for the bodies of some functions.
struct Traps {
    /// The index of the function whose body is read next.
    next: u32,
    reports: HashSet<u32>,
}

impl Reencode for Traps {
    type Error = core::convert::Infallible;

    fn parse_function_body(
        &mut self,
        code: &mut CodeSection,
        body: FunctionBody<'_>,
    ) -> Result<(), Error<Self::Error>> {
        let index = self.next;
        self.next += 1;
        if self.reports.contains(&index) {
            let mut trap = Function::new([]);
            trap.instructions().unreachable().end();
            code.function(&trap);
            return Ok(());
        }
        utils::parse_function_body(self, code, body)
    }

    fn parse_custom_name_subsection(
        &mut self,
        names: &mut NameSection,
        section: Name<'_>,
    ) -> Result<(), Error<Self::Error>> {
        let Name::Function(functions) = section else {
            return utils::parse_custom_name_subsection(self, names, section);
        };
        let mut readable = NameMap::new();
        for function in functions {
            let function = function?;
            readable.append(function.index, &demangle(function.name).to_string());
        }
        names.functions(&readable);
        Ok(())
    }
}

/// The indices of the functions that report a panic, by the module's section of names.
fn reports(wasm: &[u8]) -> Result<HashSet<u32>> {
    let mut found = HashSet::new();
    for payload in Parser::new(0).parse_all(wasm) {
        if let Payload::CustomSection(section) = payload?
            && let KnownCustom::Name(names) = section.as_known()
        {
            add_reports(names, &mut found)?;
        }
    }
    Ok(found)
}

fn add_reports(names: NameSectionReader<'_>, found: &mut HashSet<u32>) -> Result<()> {
    for names in names {
        let Name::Function(functions) = names? else { continue };
        for function in functions {
            let function = function?;
            let path = without_hashes(&demangle(function.name).to_string());
            let is_report = REPORTS.iter().any(|report| path.starts_with(report));
            if is_report || DEBUG_OUTPUT.iter().any(|part| path.contains(part)) {
                found.insert(function.index);
            }
        }
    }
    Ok(())
}

/// A function's path without the hash in brackets that follows the name of each crate.
fn without_hashes(name: &str) -> String {
    let mut parts = name.split('[');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |path, part| path + part.split_once(']').map_or(part, |(_, rest)| rest))
}

/// How many functions the module imports; they have the first indices.
fn imported_functions(wasm: &[u8]) -> Result<u32> {
    for payload in Parser::new(0).parse_all(wasm) {
        if let Payload::ImportSection(imports) = payload? {
            let mut functions = 0;
            for import in imports.into_imports() {
                functions += u32::from(matches!(import?.ty, TypeRef::Func(_)));
            }
            return Ok(functions);
        }
    }
    Ok(0)
}

#[cfg(test)]
mod tests {
    use wasm_encoder::{FunctionSection, ImportSection, TypeSection, ValType};

    use super::*;

    /// A module that imports one function and defines one for each name. Each returns 7.
    fn module(names: &[&str]) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], [ValType::I32]);
        let mut imports = ImportSection::new();
        imports.import("a", "b", wasm_encoder::EntityType::Function(0));
        let (mut functions, mut code, mut map) =
            (FunctionSection::new(), CodeSection::new(), NameMap::new());
        for (index, name) in (1..).zip(names) {
            functions.function(0);
            let mut body = Function::new([]);
            body.instructions().i32_const(7).end();
            code.function(&body);
            map.append(index, name);
        }
        let mut section = NameSection::new();
        section.functions(&map);
        let mut module = Module::new();
        module.section(&types).section(&imports).section(&functions).section(&code);
        module.section(&section);
        module.finish()
    }

    /// Whether each defined function is a trap.
    fn traps(wasm: &[u8]) -> Vec<bool> {
        let payloads = Parser::new(0).parse_all(wasm).map(Result::unwrap);
        let bodies = payloads.filter_map(|payload| match payload {
            Payload::CodeSectionEntry(body) => Some(body),
            _ => None,
        });
        let is_trap = |body: FunctionBody<'_>| {
            let first = body.get_operators_reader().unwrap().read().unwrap();
            matches!(first, wasmparser::Operator::Unreachable)
        };
        bodies.map(is_trap).collect()
    }

    #[test]
    fn functions_that_report_a_panic_become_traps_and_others_stay() {
        let wasm = module(&[
            "seesaw[0a1b]::app::mount",
            "core[c5930c85a12de822]::panicking::panic_fmt",
            "<alloc[3ca5]::vec::Vec<_, _>>::remove::assert_failed",
            "<seesaw[0a1b]::core::panicking::X as core[c593]::fmt::Display>::fmt",
            "<seesaw[0a1b]::X as core[c593]::fmt::Debug>::fmt",
        ]);
        let rewritten = in_place_of_panics(&wasm).unwrap();
        assert_eq!(traps(&wasm), [false; 5]);
        assert_eq!(traps(&rewritten), [false, true, true, false, true]);
    }

    #[test]
    fn names_that_the_compiler_wrote_become_paths() {
        let wasm = module(&["_RNvNtCs1234_4core9panicking9panic_fmt", "_RNvCs1234_4game5score"]);
        let rewritten = in_place_of_panics(&wasm).unwrap();
        assert_eq!(traps(&rewritten), [true, false]);
        let contains = |name: &[u8]| rewritten.windows(name.len()).any(|part| part == name);
        assert!(contains(b"::panicking::panic_fmt") && contains(b"]::score"));
    }

    #[test]
    fn a_module_without_names_is_an_error() {
        assert!(in_place_of_panics(&module(&["a"])).is_err());
        assert!(in_place_of_panics(b"no module").is_err());
    }
}

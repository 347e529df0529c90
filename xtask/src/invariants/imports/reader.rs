//! Reads which paths a source file imports.
//!
//! An import is a `use` item or a path in the code, also inside a macro such as `html!`. Types that methods return are
//! not detected. That suffices, because all browser objects come from the window, which can only be obtained by a path.
//! Code under `#[cfg(test)]` may import anything.

use std::path::Path;

use proc_macro2::{Ident, TokenStream, TokenTree};
use syn::{
    Attribute, Item, ItemExternCrate, ItemMod, ItemUse, Macro, UseTree, Visibility,
    visit::{self, Visit},
};

/// A path that a source file names, resolved from the crate's root or from another crate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Import {
    pub(super) path: Vec<String>,
    pub(super) line: usize,
}

/// All paths of a file in `src/` that lead out of the file, outside of its tests.
pub(super) fn imports(file: &Path, text: &str, crates: &[String]) -> syn::Result<Vec<Import>> {
    let syntax = syn::parse_file(text)?;
    let module = module_of(file);
    let modules = syntax.items.iter().filter_map(|item| match item {
        Item::Mod(item) => Some(item.ident.to_string()),
        _ => None,
    });
    // A module of the file hides a crate of the same name.
    let modules: Vec<String> = modules.collect();
    let crates = crates.iter().filter(|name| !modules.contains(name)).cloned().collect();
    let mut visitor = Visitor { crates, module, imports: Vec::new() };
    visitor.visit_file(&syntax);
    Ok(visitor.imports)
}

/// The path of the module that a file in `src/` is.
pub(super) fn module_of(file: &Path) -> Vec<String> {
    let mut module = vec!["crate".to_owned()];
    let parts = file.iter().filter_map(|part| part.to_str());
    module.extend(parts.map(|part| part.trim_end_matches(".rs").to_owned()));
    // `lib.rs` and `main.rs` add no segment to the module path.
    module.pop_if(|last| ["lib", "main"].contains(&last.as_str()));
    module
}

/// Whether a file in `src/` is, or belongs to, a module of tests.
pub(super) fn is_test_file(file: &Path) -> bool {
    module_of(file).iter().any(|name| name == "tests")
}

/// Whether this is a `pub use crate::compat::…`, which only keeps a released item at its old path.
fn is_released_path(item: &ItemUse) -> bool {
    let UseTree::Path(root) = &item.tree else { return false };
    matches!(item.vis, Visibility::Public(_))
        && root.ident == "crate"
        && matches!(&*root.tree, UseTree::Path(module) if module.ident == "compat")
}

/// Collects imports from the syntax tree of a file.
struct Visitor {
    /// The crates that the file can name.
    crates: Vec<String>,
    /// The path of the current module.
    module: Vec<String>,
    imports: Vec<Import>,
}

impl Visitor {
    /// Adds a path, unless it starts with a name of the file itself.
    fn add(&mut self, path: &[String], line: usize) {
        let Some(first) = path.first() else { return };
        let mut resolved = match first.as_str() {
            "self" | "super" => self.module.clone(),
            "crate" => Vec::new(),
            _ if self.crates.contains(first) => Vec::new(),
            _ => return,
        };
        for segment in path {
            match segment.as_str() {
                "self" => {}
                "super" => drop(resolved.pop()),
                _ => resolved.push(segment.clone()),
            }
        }
        self.imports.push(Import { path: resolved, line });
    }

    /// Adds each path of a `use` item; `path` is the part before the tree.
    fn add_tree(&mut self, path: &mut Vec<String>, tree: &UseTree, line: usize) {
        let segment = match tree {
            UseTree::Path(tree) => {
                path.push(tree.ident.to_string());
                self.add_tree(path, &tree.tree, tree.ident.span().start().line);
                path.pop();
                return;
            }
            UseTree::Group(group) => {
                for tree in &group.items {
                    self.add_tree(path, tree, line);
                }
                return;
            }
            UseTree::Name(name) => name.ident.to_string(),
            UseTree::Rename(rename) => rename.ident.to_string(),
            UseTree::Glob(_) => "*".to_owned(),
        };
        path.push(segment);
        self.add(path, line);
        path.pop();
    }

    /// Adds the paths in the tokens of a macro. A `::` before anything but a name, such as a group
    /// of a `use` item, ends the path with a `*`.
    fn add_tokens(&mut self, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let is_colon = |at: usize| matches!(&tokens[at..], [TokenTree::Punct(punct), ..] if punct.as_char() == ':');
        let mut at = 0;
        while at < tokens.len() {
            match &tokens[at] {
                // A path from `$crate` is an import of the macro's caller.
                TokenTree::Ident(it)
                    if it == "crate" && at > 0 && tokens[at - 1].to_string() == "$" => {}
                TokenTree::Ident(ident) => {
                    let mut path = vec![ident.to_string()];
                    let line = ident.span().start().line;
                    while is_colon(at + 1) && is_colon(at + 2) {
                        at += 3;
                        match tokens.get(at) {
                            Some(TokenTree::Ident(ident)) => path.push(ident.to_string()),
                            _ => {
                                path.push("*".to_owned());
                                at -= 1;
                                break;
                            }
                        }
                    }
                    self.add_path(&path, line);
                }
                TokenTree::Group(group) => self.add_tokens(group.stream()),
                _ => {}
            }
            at += 1;
        }
    }

    /// Adds a path in the code. A single name is a variable or an item of the file.
    fn add_path(&mut self, path: &[String], line: usize) {
        if path.len() > 1 {
            self.add(path, line);
        }
    }
}

impl<'ast> Visit<'ast> for Visitor {
    fn visit_item(&mut self, item: &'ast Item) {
        if !is_test(attributes(item)) {
            visit::visit_item(self, item);
        }
    }

    fn visit_item_mod(&mut self, item: &'ast ItemMod) {
        self.module.push(item.ident.to_string());
        visit::visit_item_mod(self, item);
        self.module.pop();
    }

    fn visit_item_use(&mut self, item: &'ast ItemUse) {
        if is_released_path(item) {
            return;
        }
        let line = item.use_token.span.start().line;
        self.add_tree(&mut Vec::new(), &item.tree, line);
    }

    fn visit_item_extern_crate(&mut self, item: &'ast ItemExternCrate) {
        self.add(&[item.ident.to_string()], item.ident.span().start().line);
    }

    fn visit_path(&mut self, path: &'ast syn::Path) {
        let idents: Vec<&Ident> = path.segments.iter().map(|segment| &segment.ident).collect();
        let names: Vec<String> = idents.iter().map(ToString::to_string).collect();
        self.add_path(&names, idents.first().map_or(0, |ident| ident.span().start().line));
        // The arguments of a generic type have paths of their own.
        visit::visit_path(self, path);
    }

    fn visit_macro(&mut self, call: &'ast Macro) {
        self.visit_path(&call.path);
        self.add_tokens(call.tokens.clone());
    }

    // Neither imports anything: `pub(in crate::…)` and attributes.
    fn visit_visibility(&mut self, _: &'ast Visibility) {}
    fn visit_attribute(&mut self, _: &'ast Attribute) {}
}

/// The attributes of the kinds of items that tests consist of.
fn attributes(item: &Item) -> &[Attribute] {
    match item {
        Item::Const(item) => &item.attrs,
        Item::Fn(item) => &item.attrs,
        Item::Impl(item) => &item.attrs,
        Item::Mod(item) => &item.attrs,
        Item::Static(item) => &item.attrs,
        Item::Struct(item) => &item.attrs,
        Item::Use(item) => &item.attrs,
        _ => &[],
    }
}

fn is_test(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| {
        attribute.path().is_ident("cfg")
            && attribute.parse_args::<Ident>().is_ok_and(|condition| condition == "test")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The imports of a file, as paths.
    fn paths(file: &str, text: &str) -> Vec<String> {
        let crates = ["core", "std", "game", "gloo", "js_sys", "web_sys", "yew"].map(str::to_owned);
        let imports = imports(Path::new(file), text, &crates).unwrap();
        imports.iter().map(|import| import.path.join("::")).collect()
    }

    #[test]
    fn paths_are_resolved_from_the_module_that_they_are_in() {
        let code = "use super::icon; use self::below::x; mod inner { use super::super::frame; }";
        let expected = [
            "crate::components::icon",
            "crate::components::dialog::below::x",
            "crate::components::frame",
        ];
        assert_eq!(paths("components/dialog.rs", code), expected);
        assert_eq!(paths("net.rs", "use super::browser;"), ["crate::browser"]);
        assert_eq!(paths("lib.rs", "pub use self::app::mount;"), ["crate::app::mount"]);
    }

    #[test]
    fn types_patterns_aliases_and_nested_macros_are_read() {
        let code = "type A = Vec<web_sys::Storage>;\n\
                    fn f(x: &dyn Fn(game::Input)) { if let game::Phase::Lobby = x {} }\n\
                    use web_sys as w; extern crate gloo;\n\
                    fn g() { a!(b!(js_sys::Date::now())); c!(use crate::{browser};) }";
        let found = paths("text.rs", code);
        for path in [
            "web_sys::Storage",
            "game::Input",
            "game::Phase::Lobby",
            "web_sys",
            "gloo",
            "js_sys::Date::now",
            "crate::*",
        ] {
            assert!(found.iter().any(|found| found == path), "{path}: {found:?}");
        }
    }

    #[test]
    fn tests_visibilities_and_local_names_are_no_imports() {
        let code = "#[cfg(test)]\nmod tests { use web_sys::window; }\n\
                    pub(in crate::view_model) struct S;\nmod gloo;\n\
                    pub use gloo::g;\nfn f() { local::g(); game(); Self::h(); }";
        assert_eq!(paths("view_model.rs", code), Vec::<String>::new());
    }
}

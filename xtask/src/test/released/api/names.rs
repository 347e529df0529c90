//! The paths by which a program can name an item. Rustdoc gives only the path of an item's definition, which often
//! leads through private modules.

use std::collections::BTreeMap;

use rustdoc_types::{Crate, Id, ItemEnum, ItemKind, ItemSummary};

/// Items of other projects whose public path does not follow the rule of [`foreign_path`].
const FOREIGN_PATHS: [(&str, &str); 3] = [
    ("rustls_pki_types::pem::Error", "rustls_pki_types::pem::Error"),
    ("serde_core::de::DeserializeOwned", "serde_core::de::DeserializeOwned"),
    ("tracing_subscriber::filter::targets::Targets", "tracing_subscriber::filter::Targets"),
];

/// What identifies an item in the descriptions of all libraries: the path of its definition, and whether it is a type.
/// A function may have the same path as a module.
type Definition<'a> = (&'a [String], bool);

/// The public paths of the items of some libraries.
pub(super) struct Names<'a> {
    paths: BTreeMap<Definition<'a>, Vec<String>>,
    libraries: Vec<&'a str>,
}

impl<'a> Names<'a> {
    pub(super) fn of(libraries: &[&'a Crate]) -> Self {
        let mut names = Self { paths: BTreeMap::new(), libraries: Vec::new() };
        for library in libraries {
            let name = library.index[&library.root].name.as_deref().expect("a crate has a name");
            names.libraries.push(name);
            names.add(library, library.root, format!("::{name}"));
        }
        // An item's own library comes first, so that an error names the library that has changed.
        for ((definition, _), paths) in &mut names.paths {
            let own = format!("::{}::", definition[0]);
            paths.sort_by_key(|path| !path.starts_with(&own));
        }
        names
    }

    /// Every public path.
    pub(super) fn all(&self) -> impl Iterator<Item = &String> {
        self.paths.values().flatten()
    }

    /// The paths by which the libraries export an item.
    pub(super) fn exports(&self, item: &'a ItemSummary) -> &[String] {
        self.paths.get(&definition(item)).map_or(&[], Vec::as_slice)
    }

    /// One path of an item of any crate. `None` if no program can name the item, as with a trait that seals another.
    pub(super) fn path(&self, item: &'a ItemSummary) -> Option<String> {
        if self.libraries.contains(&&*item.path[0]) {
            self.exports(item).first().cloned()
        } else {
            Some(foreign_path(&item.path))
        }
    }

    /// Adds an item under `path`, with all that it contains if it is a module.
    fn add(&mut self, library: &'a Crate, id: Id, path: String) {
        self.add_contents(library, id, &path);
        self.paths.entry(definition(&library.paths[&id])).or_default().push(path);
    }

    fn add_contents(&mut self, library: &'a Crate, module: Id, path: &str) {
        let Some(ItemEnum::Module(module)) = library.index.get(&module).map(|it| &it.inner) else {
            return;
        };
        for item in module.items.iter().map(|id| &library.index[id]) {
            match (&item.inner, &item.name) {
                (ItemEnum::Use(import), _) => {
                    let id = import.id.expect("no primitive type is re-exported");
                    if import.is_glob {
                        self.add_contents(library, id, path);
                    } else {
                        self.add(library, id, format!("{path}::{}", import.name));
                    }
                }
                (_, Some(name)) => self.add(library, item.id, format!("{path}::{name}")),
                (_, None) => {}
            }
        }
    }
}

fn definition(item: &ItemSummary) -> Definition<'_> {
    let is_value = matches!(item.kind, ItemKind::Function | ItemKind::Constant | ItemKind::Static);
    (&item.path, !is_value)
}

/// The public path of an item of another project. The standard library exports its items from its top modules, and
/// other libraries export theirs from the root. If this is wrong for an item, the program does not compile.
fn foreign_path(definition: &[String]) -> String {
    let whole = definition.join("::");
    if let Some((_, public)) = FOREIGN_PATHS.iter().find(|(defined, _)| *defined == whole) {
        return format!("::{public}");
    }
    match definition {
        [library, module, .., name] if ["core", "alloc", "std"].contains(&&**library) => {
            format!("::std::{module}::{name}")
        }
        [library, .., name] => format!("::{library}::{name}"),
        _ => format!("::{whole}"),
    }
}

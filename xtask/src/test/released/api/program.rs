//! Writes a program that uses every public item of some libraries, with one line for each use. The program is only
//! compiled, never run.
//!
//! | item | what the program does |
//! | --- | --- |
//! | every path | imports it |
//! | function, method | calls it with the released types of arguments and result, and in a `const fn` if it was one |
//! | constant, alias | assigns it to the released type |
//! | struct, enum | matches it with all fields and variants, so that an added one fails too, unless it was `non_exhaustive` |
//! | `impl Trait for Type` | requires it, with its associated types; also `Send`, `Sync` and the other automatic traits |
//! | trait | calls its methods, and implements it with only the methods that were required |
//!
//! No program can write a signature or a bound with a name that is not exported, so such uses are omitted.

use std::collections::BTreeMap;

use rustdoc_types::{
    Attribute, Crate, Enum, Function, GenericBound, Id, Impl, Item, ItemEnum, StructKind, Trait,
    Type, VariantKind,
};

use super::{
    names::Names,
    syntax::{Parameters, Syntax, join},
};

/// Traits that the compiler implements, and that a program for stable Rust can't name.
const UNSTABLE_TRAITS: [&str; 4] = ["Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"];

/// The source of the program.
pub(super) fn write(libraries: &[&Crate]) -> String {
    let names = &Names::of(libraries);
    let mut uses: Vec<_> = names.all().map(|path| format!("use {path} as _;")).collect();
    for library in libraries {
        let syntax = Syntax { library, names, self_type: "Self", elided: "'_" };
        let items: BTreeMap<_, _> = library.index.iter().collect();
        for item in items.into_values().filter(|item| item.crate_id == 0) {
            if let ItemEnum::Impl(block) = &item.inner {
                uses.extend(use_impl(syntax, block));
            } else if let Some(summary) = library.paths.get(&item.id) {
                uses.extend(
                    names.exports(summary).iter().flat_map(|path| use_item(syntax, item, path)),
                );
            }
        }
    }
    // Each use has a block of its own, so that all can declare the same names.
    let blocks = join(uses, "", |line| format!("const _: () = {{ {line} }};\n"));
    format!("use std::marker::PhantomData;\n{blocks}")
}

fn use_item(syntax: Syntax<'_>, item: &Item, path: &str) -> Vec<String> {
    let none = &Parameters::default();
    match &item.inner {
        ItemEnum::Function(function) => vec![call(syntax, none, path, function)],
        ItemEnum::Constant { type_, .. } => vec![read(syntax, none, path, type_)],
        ItemEnum::Static(it) => {
            vec![format!("let _: *const {} = &{path};", syntax.type_(&it.type_))]
        }
        ItemEnum::TypeAlias(alias) => {
            let body = format!("let _: {} = it;", syntax.type_(&alias.type_));
            vec![with_value(path, &syntax.parameters(&alias.generics), &body)]
        }
        ItemEnum::Struct(it) => {
            let parameters = syntax.parameters(&it.generics);
            let self_type = &format!("{path}{}", parameters.applied());
            let fields = match &it.kind {
                StructKind::Unit => Fields::None,
                StructKind::Tuple(fields) => Fields::Numbered(fields),
                StructKind::Plain { fields, has_stripped_fields } => {
                    Fields::Named(fields, *has_stripped_fields)
                }
            };
            let (pattern, checks) = destructure(Syntax { self_type, ..syntax }, item, path, fields);
            vec![with_value(path, &parameters, &format!("let {pattern} = &it; {checks}"))]
        }
        ItemEnum::Enum(it) => use_enum(syntax, item, path, it),
        ItemEnum::Trait(it) => use_trait(syntax, path, it),
        _ => Vec::new(),
    }
}

/// A function whose `body` has a value `it` of the type at `path`.
fn with_value(path: &str, parameters: &Parameters, body: &str) -> String {
    let declared = parameters.declared();
    let applied = parameters.applied();
    format!("fn uses{declared}(it: {path}{applied}){} {{ {body} }}", parameters.where_clause())
}

/// The fields of a struct or variant.
#[derive(Clone, Copy)]
enum Fields<'a> {
    None,
    /// A private field has no id.
    Numbered(&'a [Option<Id>]),
    /// The public fields, and whether there are private ones.
    Named(&'a [Id], bool),
}

/// The pattern for a struct or variant, and the statements that check the types of the fields that it binds.
fn destructure(
    syntax: Syntax<'_>,
    item: &Item,
    path: &str,
    fields: Fields<'_>,
) -> (String, String) {
    let (ids, has_private): (Vec<_>, _) = match fields {
        Fields::None => (Vec::new(), false),
        Fields::Numbered(ids) => (ids.iter().flatten().collect(), ids.contains(&None)),
        Fields::Named(ids, has_private) => (ids.iter().collect(), has_private),
    };
    let mut checks = String::new();
    let mut names = Vec::new();
    for field in ids.into_iter().map(|id| &syntax.library.index[id]) {
        if let (Some(name), ItemEnum::StructField(type_)) = (&field.name, &field.inner) {
            checks += &format!("let _: *const {} = _{name}; ", syntax.type_(type_));
            names.push(name);
        }
    }
    let is_open = has_private || item.attrs.contains(&Attribute::NonExhaustive);
    let named = join(&names, "", |name| format!("{name}: _{name}, "));
    let pattern = match fields {
        _ if is_open => format!("{path} {{ {named}.. }}"),
        Fields::None => path.to_owned(),
        Fields::Numbered(_) => format!("{path}({})", join(&names, ", ", |name| format!("_{name}"))),
        Fields::Named(..) => format!("{path} {{ {named}}}"),
    };
    (pattern, checks)
}

fn use_enum(syntax: Syntax<'_>, item: &Item, path: &str, enum_: &Enum) -> Vec<String> {
    let parameters = syntax.parameters(&enum_.generics);
    let self_type = &format!("{path}{}", parameters.applied());
    let mut uses = Vec::new();
    let mut arms = String::new();
    for item in enum_.variants.iter().map(|id| &syntax.library.index[id]) {
        let (Some(name), ItemEnum::Variant(variant)) = (&item.name, &item.inner) else { continue };
        let fields = match &variant.kind {
            VariantKind::Plain => Fields::None,
            VariantKind::Tuple(fields) => Fields::Numbered(fields),
            VariantKind::Struct { fields, has_stripped_fields } => {
                Fields::Named(fields, *has_stripped_fields)
            }
        };
        let variant = format!("{path}::{name}");
        let (pattern, checks) = destructure(Syntax { self_type, ..syntax }, item, &variant, fields);
        uses.push(with_value(path, &parameters, &format!("if let {pattern} = &it {{ {checks}}}")));
        arms += &format!("{variant} {{ .. }} => {{}} ");
    }
    if !enum_.has_stripped_variants && !item.attrs.contains(&Attribute::NonExhaustive) {
        uses.push(with_value(path, &parameters, &format!("match it {{ {arms}}}")));
    }
    uses
}

fn use_impl(syntax: Syntax<'_>, block: &Impl) -> Vec<String> {
    if !is_public(syntax, &block.for_) || block.is_negative || block.blanket_impl.is_some() {
        return Vec::new();
    }
    let syntax = Syntax { elided: "'elided", ..syntax };
    let self_type = &syntax.type_(&block.for_);
    let syntax = Syntax { self_type, ..syntax };
    let mut parameters = syntax.parameters(&block.generics);
    let trait_ = block.trait_.as_ref().map(|trait_| (trait_, syntax.path(trait_)));
    if self_type.contains("'elided")
        || trait_.as_ref().is_some_and(|(_, it)| it.contains("'elided"))
    {
        parameters.lifetimes.push("'elided".to_owned());
    }
    let items = block.items.iter().map(|id| &syntax.library.index[id]);
    let Some((trait_, bound)) = trait_ else {
        return items.filter_map(|item| use_member(syntax, &parameters, self_type, item)).collect();
    };
    if syntax.name(trait_).is_none() || UNSTABLE_TRAITS.iter().any(|name| bound.ends_with(name)) {
        return Vec::new();
    }
    if parameters.predicates.iter().any(|predicate| predicate.contains(": _")) {
        return Vec::new();
    }
    if block.is_synthetic {
        parameters.predicates.extend(bounds_of_type(syntax, &block.for_));
    }
    let mut uses = vec![require(&parameters, format!("{self_type}: {bound}"))];
    for item in items {
        if let (Some(name), ItemEnum::AssocType { type_: Some(type_), .. }) =
            (&item.name, &item.inner)
            && is_public(syntax, type_)
        {
            // A `PhantomData` converts only into itself, so this holds only if the two types are equal.
            let found = format!("<{self_type} as {bound}>::{name}");
            let released = syntax.type_(type_);
            uses.push(require(
                &parameters,
                format!("PhantomData<{found}>: Into<PhantomData<{released}>>"),
            ));
        }
    }
    uses
}

fn is_public(syntax: Syntax<'_>, type_: &Type) -> bool {
    !matches!(type_, Type::ResolvedPath(path) if syntax.name(path).is_none())
}

fn has_public_inputs(syntax: Syntax<'_>, function: &Function) -> bool {
    function.sig.inputs.iter().all(|(_, type_)| is_public(syntax, type_))
}

/// The bounds in a type's declaration. Rustdoc omits them from the implementations of automatic traits.
fn bounds_of_type(syntax: Syntax<'_>, type_: &Type) -> Vec<String> {
    let Type::ResolvedPath(path) = type_ else { return Vec::new() };
    match syntax.library.index.get(&path.id).map(|item| &item.inner) {
        Some(ItemEnum::Struct(it)) => syntax.parameters(&it.generics).predicates,
        Some(ItemEnum::Enum(it)) => syntax.parameters(&it.generics).predicates,
        _ => Vec::new(),
    }
}

/// Compiles only if `predicate` holds for all values of the `parameters`.
fn require(parameters: &Parameters, predicate: String) -> String {
    // An `impl` for `&'a T` implies `T: 'a`, but a function has to state it.
    let mut parameters = parameters.clone();
    for lifetime in &parameters.lifetimes {
        let types = parameters.declarations.iter().filter(|it| !it.starts_with("const "));
        parameters.predicates.extend(types.map(|type_| format!("{type_}: {lifetime}")));
    }
    let mut needed = parameters.clone();
    needed.predicates.push(predicate);
    let declared = parameters.declared();
    let turbofish = parameters.turbofish();
    let needs = format!("fn needs{declared}(){} {{}}", needed.where_clause());
    format!("{needs} fn uses{declared}(){} {{ needs{turbofish}() }}", parameters.where_clause())
}

/// Uses a method or an associated constant of `owner`, which is a type, or `Type as Trait`.
fn use_member(syntax: Syntax<'_>, outer: &Parameters, owner: &str, item: &Item) -> Option<String> {
    let syntax = Syntax { elided: "'_", ..syntax };
    let path = format!("<{owner}>::{}", item.name.as_ref()?);
    match &item.inner {
        ItemEnum::Function(function) if has_public_inputs(syntax, function) => {
            Some(call(syntax, outer, &path, function))
        }
        ItemEnum::AssocConst { type_, .. } => Some(read(syntax, outer, &path, type_)),
        _ => None,
    }
}

fn read(syntax: Syntax<'_>, outer: &Parameters, path: &str, type_: &Type) -> String {
    let type_ = Syntax { elided: "'static", ..syntax }.type_(type_);
    format!("const fn uses{}() -> {type_}{} {{ {path} }}", outer.declared(), outer.where_clause())
}

/// A function with the released signature, which passes its arguments on to the function at `path`.
fn call(syntax: Syntax<'_>, outer: &Parameters, path: &str, function: &Function) -> String {
    let own = syntax.parameters(&function.generics);
    let mut parameters = outer.and(&own);
    // A result's elided lifetimes are those of `&self`. A free function has to say so.
    let receiver = match function.sig.inputs.first() {
        Some((name, Type::BorrowedRef { lifetime, .. })) if name == "self" => {
            parameters.lifetimes.push("'receiver".to_owned());
            Syntax { elided: lifetime.as_deref().unwrap_or("'receiver"), ..syntax }
        }
        _ => syntax,
    };
    let inputs = join(function.sig.inputs.iter().enumerate(), ", ", |(number, (name, type_))| {
        format!("_{number}: {}", if name == "self" { receiver } else { syntax }.type_(type_))
    });
    let arguments = join(0..function.sig.inputs.len(), ", ", |number| format!("_{number}"));
    let (keyword, wait) = match &function.header {
        header if header.is_async => ("async ", ".await"),
        header if header.is_const => ("const ", ""),
        _ => ("", ""),
    };
    format!(
        "{keyword}fn uses{}({inputs}){}{} {{ {path}{}({arguments}){wait} }}",
        parameters.declared(),
        receiver.output(function.sig.output.as_ref()),
        parameters.where_clause(),
        own.turbofish(),
    )
}

fn use_trait(syntax: Syntax<'_>, path: &str, trait_: &Trait) -> Vec<String> {
    let mut parameters = syntax.parameters(&trait_.generics);
    let bound = format!("{path}{}", parameters.applied());
    let (supertraits, seals): (Vec<_>, Vec<_>) = trait_.bounds.iter().cloned().partition(|it| {
        !matches!(it, GenericBound::TraitBound { trait_, .. } if syntax.name(trait_).is_none())
    });
    let supertraits = syntax.bounds(&supertraits);
    let items: Vec<_> = trait_.items.iter().map(|id| &syntax.library.index[id]).collect();
    let mut uses = Vec::new();
    let is_sealed = !seals.is_empty() || items.iter().any(|item| {
        matches!(&item.inner, ItemEnum::Function(it) if !it.has_body && !has_public_inputs(syntax, it))
    });
    if !is_sealed && !is_alias(syntax, trait_) {
        uses.push(implement(syntax, &parameters, &bound, &supertraits, &items));
    }
    let has_types = items.iter().any(|item| matches!(item.inner, ItemEnum::AssocType { .. }));
    if trait_.is_dyn_compatible && !has_types {
        uses.push(format!("fn uses{}(_: &dyn {bound}) {{}}", parameters.declared()));
    }
    parameters.declarations.push("Any".to_owned());
    parameters.arguments.push("Any".to_owned());
    parameters.predicates.push(format!("Any: {bound}"));
    uses.push(require(&parameters, format!("Any: {supertraits}")));
    let syntax = Syntax { self_type: "Any", ..syntax };
    let owner = format!("Any as {bound}");
    uses.extend(items.iter().filter_map(|item| use_member(syntax, &parameters, &owner, item)));
    uses
}

/// Whether a trait only names its supertraits, and is implemented for every type that has them. No program can
/// implement it again.
fn is_alias(syntax: Syntax<'_>, trait_: &Trait) -> bool {
    let mut blocks = trait_.implementations.iter().map(|id| &syntax.library.index[id].inner);
    trait_.items.is_empty()
        && blocks.any(|it| matches!(it, ItemEnum::Impl(Impl { for_: Type::Generic(_), .. })))
}

/// Implements a trait for a new type. Each associated type is a parameter of the new type, with the released bounds.
fn implement(
    syntax: Syntax<'_>,
    parameters: &Parameters,
    bound: &str,
    supertraits: &str,
    items: &[&Item],
) -> String {
    let mut parameters = parameters.clone();
    // The new type contains the trait's parameters, so it can't be one of them, as in `impl<T> Trait<T> for T`.
    let of_trait = parameters.declarations.iter().filter(|it| !it.starts_with("const "));
    let mut types = join(of_trait, "", |name| format!("{name}, ")) + "Any, ";
    let mut body = String::new();
    parameters.declarations.push("Any".to_owned());
    parameters.predicates.push(format!("Self: {supertraits}"));
    for item in items {
        let name = item.name.as_deref().unwrap_or_default();
        match &item.inner {
            ItemEnum::AssocType { bounds, .. } => {
                parameters.declarations.push(name.to_owned());
                parameters.predicates.push(format!("{name}: {}", syntax.bounds(bounds)));
                types += &format!("{name}, ");
                body += &format!("type {name} = {name}; ");
            }
            ItemEnum::AssocConst { type_, value: None } => {
                body += &format!("const {name}: {} = loop {{}}; ", syntax.type_(type_));
            }
            ItemEnum::Function(function) if !function.has_body => {
                let own = syntax.parameters(&function.generics);
                let inputs = join(&function.sig.inputs, ", ", |(name, type_)| {
                    format!("{}: {}", if name == "self" { name } else { "_" }, syntax.type_(type_))
                });
                let output = syntax.output(function.sig.output.as_ref());
                let declared = own.declared();
                let clause = own.where_clause();
                body += &format!("fn {name}{declared}({inputs}){output}{clause} {{ loop {{}} }} ");
            }
            _ => {}
        }
    }
    let declared = parameters.declared();
    let clause = parameters.where_clause();
    format!("struct New<T>(T); impl{declared} {bound} for New<({types})>{clause} {{ {body}}}")
}

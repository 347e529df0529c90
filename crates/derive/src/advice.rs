//! Guesses from its spelling what to use in place of a field's type. The compiler decides whether
//! the type is wrong, and shows the advice only then.

use quote::ToTokens;
use syn::{GenericArgument, PathArguments, Type};

/// Types that are replaced as a whole, besides those with arguments and the primitive ones.
const PLAIN: [&str; 3] = ["String", "RowId", "Duration"];

const INTEGERS: [&str; 12] =
    ["u8", "u16", "u32", "u64", "u128", "usize", "i8", "i16", "i32", "i64", "i128", "isize"];

/// What the author of a field of this type should do.
pub(crate) fn for_type(ty: &Type) -> String {
    let (name, arguments) = split(ty);
    let written = spell(ty);
    let better = replacement(ty);
    if INTEGERS.contains(&name.as_str()) {
        format!("use `{better}`, or `Counter` for a number to which everybody adds")
    } else if name == "PnCounter" {
        "use `Counter`, or define the whole state with `lattice!` to read P and N apart".to_owned()
    } else if better != written {
        format!("use `{better}`")
    } else if arguments.is_empty() {
        format!("use `Register<{written}>`, or put `#[derive(Shared)]` on `{written}`")
    } else {
        format!("a type inside `{written}` lacks a trait")
    }
}

/// The shared type that does the job of `ty`, or `ty` itself if it may be shared.
fn replacement(ty: &Type) -> String {
    let (name, arguments) = split(ty);
    match (name.as_str(), arguments.as_slice()) {
        ("Vec" | "VecDeque" | "LinkedList" | "List", [row]) => {
            format!("List<{}>", replacement(row))
        }
        ("HashMap" | "BTreeMap" | "IndexMap" | "Map", [key, value, ..]) => {
            format!("Map<{}, {}>", spell(key), replacement(value))
        }
        ("HashSet" | "BTreeSet" | "IndexSet" | "GSet" | "TwoPhaseSet", [value, ..]) => {
            format!("Set<{}>", spell(value))
        }
        ("GCounter" | "PnCounter", _) => "Counter".to_owned(),
        ("LwwRegister" | "Max" | "Min", [.., value]) => format!("Register<{}>", spell(value)),
        ("Box" | "Rc" | "Arc", [inner]) => replacement(inner),
        ("str", _) => "Register<String>".to_owned(),
        ("Option" | "", _) => format!("Register<{}>", spell(ty)),
        (name, []) if PLAIN.contains(&name) || name.starts_with(char::is_lowercase) => {
            format!("Register<{}>", spell(ty))
        }
        _ => spell(ty),
    }
}

/// The last name in a type's path, and its arguments. Tuples and arrays have no name.
fn split(ty: &Type) -> (String, Vec<&Type>) {
    let last = match ty {
        Type::Path(path) => path.path.segments.last(),
        Type::Group(group) => return split(&group.elem),
        Type::Reference(reference) => return split(&reference.elem),
        _ => None,
    };
    let Some(last) = last else { return (String::new(), Vec::new()) };
    let mut types = Vec::new();
    if let PathArguments::AngleBracketed(arguments) = &last.arguments {
        for argument in &arguments.args {
            if let GenericArgument::Type(ty) = argument {
                types.push(ty);
            }
        }
    }
    (last.ident.to_string(), types)
}

/// The type as a person writes it.
fn spell(ty: &Type) -> String {
    let tight = [(" <", "<"), ("< ", "<"), (" >", ">"), (" ,", ","), (" ;", ";"), (" :: ", "::")];
    let spaced = ty.to_token_stream().to_string();
    tight.iter().fold(spaced, |text, (loose, tight)| text.replace(loose, tight))
}

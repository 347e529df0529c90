//! Writes rustdoc's descriptions of types, bounds and generic parameters as Rust.

use rustdoc_types::{
    AssocItemConstraint, AssocItemConstraintKind, Crate, GenericArg, GenericArgs, GenericBound,
    GenericParamDef, GenericParamDefKind, Generics, Path, PreciseCapturingArg, Term,
    TraitBoundModifier, Type, WherePredicate,
};

use super::names::Names;

/// Writes the types of one library.
#[derive(Clone, Copy)]
pub(super) struct Syntax<'a> {
    pub(super) library: &'a Crate,
    pub(super) names: &'a Names<'a>,
    /// The type that `Self` stands for.
    pub(super) self_type: &'a str,
    /// The lifetime that an elided lifetime stands for.
    pub(super) elided: &'a str,
}

/// Generic parameters, with all their bounds moved into a `where` clause.
#[derive(Clone, Default)]
pub(super) struct Parameters {
    pub(super) lifetimes: Vec<String>,
    /// The declarations of types and constants, such as `T` and `const N: usize`.
    pub(super) declarations: Vec<String>,
    /// The names of those types and constants.
    pub(super) arguments: Vec<String>,
    pub(super) predicates: Vec<String>,
}

impl Parameters {
    /// The parameters of an item together with those of an item inside it.
    pub(super) fn and(&self, inner: &Self) -> Self {
        let both = |outer: &[String], inner: &[String]| [outer, inner].concat();
        Self {
            lifetimes: both(&self.lifetimes, &inner.lifetimes),
            declarations: both(&self.declarations, &inner.declarations),
            arguments: both(&self.arguments, &inner.arguments),
            predicates: both(&self.predicates, &inner.predicates),
        }
    }

    /// The list that follows the name of a declared function.
    pub(super) fn declared(&self) -> String {
        enclose("<", &[&*self.lifetimes, &self.declarations].concat())
    }

    /// The list that follows the name of a type.
    pub(super) fn applied(&self) -> String {
        enclose("<", &[&*self.lifetimes, &self.arguments].concat())
    }

    /// The list that follows the name of a called function.
    pub(super) fn turbofish(&self) -> String {
        enclose("::<", &self.arguments)
    }

    pub(super) fn where_clause(&self) -> String {
        if self.predicates.is_empty() {
            return String::new();
        }
        format!(" where {}", self.predicates.join(", "))
    }
}

impl Syntax<'_> {
    pub(super) fn type_(self, type_: &Type) -> String {
        match type_ {
            Type::ResolvedPath(path) => self.path(path),
            Type::Generic(name) if name == "Self" => self.self_type.to_owned(),
            Type::Primitive(name) if name == "never" => "!".to_owned(),
            Type::Generic(name) | Type::Primitive(name) => name.clone(),
            Type::Tuple(types) => {
                format!("({})", join(types, "", |type_| format!("{},", self.type_(type_))))
            }
            Type::Slice(element) => format!("[{}]", self.type_(element)),
            Type::Array { type_, len } => format!("[{}; {len}]", self.type_(type_)),
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = self.lifetime(lifetime.as_deref().unwrap_or("'_"));
                format!(
                    "&{lifetime} {}{}",
                    if *is_mutable { "mut " } else { "" },
                    self.type_(type_)
                )
            }
            Type::ImplTrait(bounds) => format!("(impl {})", self.bounds(bounds)),
            Type::DynTrait(object) => {
                let traits = object
                    .traits
                    .iter()
                    .map(|it| binder(&it.generic_params) + &self.path(&it.trait_));
                let lifetime = object.lifetime.as_deref().map(|name| self.lifetime(name));
                format!("(dyn {})", traits.chain(lifetime).collect::<Vec<_>>().join(" + "))
            }
            Type::FunctionPointer(pointer) => {
                let inputs = pointer.sig.inputs.iter().map(|(_, type_)| type_);
                let signature = self.call_signature(inputs, pointer.sig.output.as_ref());
                format!("{}fn{signature}", binder(&pointer.generic_params))
            }
            Type::QualifiedPath { name, args, self_type, trait_ } => {
                // For the short form `T::Name`, rustdoc gives an empty path.
                let trait_ = trait_.as_ref().filter(|it| !it.path.is_empty());
                let trait_ = trait_.map_or(String::new(), |it| format!(" as {}", self.path(it)));
                format!(
                    "<{}{trait_}>::{name}{}",
                    self.type_(self_type),
                    self.arguments(args.as_deref())
                )
            }
            Type::Infer | Type::Pat { .. } | Type::RawPointer { .. } => {
                format!("compile_error!({:?})", format!("can't write {type_:?}"))
            }
        }
    }

    /// A type or trait with its arguments, or `_` if no program can name it.
    pub(super) fn path(self, path: &Path) -> String {
        self.name(path).map_or("_".to_owned(), |name| name + &self.arguments(path.args.as_deref()))
    }

    /// The public path of a type or trait, if it has one.
    pub(super) fn name(self, path: &Path) -> Option<String> {
        self.names.path(self.library.paths.get(&path.id)?)
    }

    pub(super) fn bounds(self, bounds: &[GenericBound]) -> String {
        join(bounds, " + ", |bound| match bound {
            GenericBound::TraitBound { trait_, generic_params, modifier } => {
                let maybe = if *modifier == TraitBoundModifier::Maybe { "?" } else { "" };
                format!("{}{maybe}{}", binder(generic_params), self.path(trait_))
            }
            GenericBound::Outlives(lifetime) => self.lifetime(lifetime),
            GenericBound::Use(captured) => {
                let captured = join(captured, ", ", |argument| match argument {
                    PreciseCapturingArg::Lifetime(name) => self.lifetime(name),
                    PreciseCapturingArg::Param(name) => name.clone(),
                });
                format!("use<{captured}>")
            }
        })
    }

    pub(super) fn parameters(self, generics: &Generics) -> Parameters {
        let mut parameters = Parameters::default();
        for GenericParamDef { name, kind } in &generics.params {
            let bounds = match kind {
                GenericParamDefKind::Lifetime { outlives } => {
                    parameters.lifetimes.push(name.clone());
                    outlives.join(" + ")
                }
                // The type of an argument that is written as `impl Trait`.
                GenericParamDefKind::Type { is_synthetic: true, .. } => continue,
                GenericParamDefKind::Type { bounds, .. } => {
                    parameters.declarations.push(name.clone());
                    parameters.arguments.push(name.clone());
                    self.bounds(bounds)
                }
                GenericParamDefKind::Const { type_, .. } => {
                    parameters.declarations.push(format!("const {name}: {}", self.type_(type_)));
                    parameters.arguments.push(name.clone());
                    continue;
                }
            };
            if !bounds.is_empty() {
                parameters.predicates.push(format!("{name}: {bounds}"));
            }
        }
        parameters.predicates.extend(generics.where_predicates.iter().map(|it| self.predicate(it)));
        parameters
    }

    fn predicate(self, predicate: &WherePredicate) -> String {
        match predicate {
            WherePredicate::BoundPredicate { type_, bounds, generic_params } => {
                format!("{}{}: {}", binder(generic_params), self.type_(type_), self.bounds(bounds))
            }
            WherePredicate::LifetimePredicate { lifetime, outlives } => {
                format!("{lifetime}: {}", outlives.join(" + "))
            }
            WherePredicate::EqPredicate { lhs, rhs } => {
                format!("{} = {}", self.type_(lhs), self.term(rhs))
            }
        }
    }

    fn arguments(self, arguments: Option<&GenericArgs>) -> String {
        match arguments {
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let args = args.iter().map(|argument| match argument {
                    GenericArg::Lifetime(name) => self.lifetime(name),
                    GenericArg::Type(type_) => self.type_(type_),
                    GenericArg::Const(constant) => constant.expr.clone(),
                    GenericArg::Infer => "_".to_owned(),
                });
                let constraints = constraints.iter().map(|it| self.constraint(it));
                enclose("<", &args.chain(constraints).collect::<Vec<_>>())
            }
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                self.call_signature(inputs, output.as_ref())
            }
            Some(GenericArgs::ReturnTypeNotation) => "(..)".to_owned(),
            None => String::new(),
        }
    }

    /// The signature of a closure or function pointer, which has elided lifetimes of its own.
    fn call_signature<'t>(
        self,
        inputs: impl IntoIterator<Item = &'t Type>,
        output: Option<&Type>,
    ) -> String {
        let inner = Self { elided: "'_", ..self };
        format!("({}){}", join(inputs, ", ", |input| inner.type_(input)), inner.output(output))
    }

    /// The end of a signature, with its arrow.
    pub(super) fn output(self, output: Option<&Type>) -> String {
        output.map_or(String::new(), |output| format!(" -> {}", self.type_(output)))
    }

    fn constraint(self, constraint: &AssocItemConstraint) -> String {
        let name = &constraint.name;
        match &constraint.binding {
            AssocItemConstraintKind::Equality(term) => format!("{name} = {}", self.term(term)),
            AssocItemConstraintKind::Constraint(bounds) => {
                format!("{name}: {}", self.bounds(bounds))
            }
        }
    }

    fn term(self, term: &Term) -> String {
        match term {
            Term::Type(type_) => self.type_(type_),
            Term::Constant(constant) => constant.expr.clone(),
        }
    }

    fn lifetime(self, name: &str) -> String {
        if name == "'_" { self.elided } else { name }.to_owned()
    }
}

/// Writes each of `items`, with `separator` between them.
pub(super) fn join<T>(
    items: impl IntoIterator<Item = T>,
    separator: &str,
    write: impl FnMut(T) -> String,
) -> String {
    items.into_iter().map(write).collect::<Vec<_>>().join(separator)
}

/// The `for<'a>` before a bound.
fn binder(lifetimes: &[GenericParamDef]) -> String {
    enclose("for<", &lifetimes.iter().map(|it| it.name.clone()).collect::<Vec<_>>())
}

/// A list in angle brackets, or nothing for an empty list.
fn enclose(opening: &str, list: &[String]) -> String {
    if list.is_empty() { String::new() } else { format!("{opening}{}>", list.join(", ")) }
}

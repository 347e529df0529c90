//! The macro `#[derive(Shared)]`. Use it through `delta-crdt`, which documents the trait.

mod advice;
mod library;

use proc_macro2::{Ident, Span, TokenStream, TokenTree};
use quote::{ToTokens, format_ident, quote, quote_spanned};
use syn::{
    Attribute, Data, DeriveInput, Error, Field, LitStr, Member, Type, ext::IdentExt, parse_quote,
    spanned::Spanned,
};

/// Implements `Shared` for a struct whose fields are `Register`, `Counter`, `Set`, `Map`, `List` or
/// other such structs.
///
/// A field is stored under its name, or under the one in `#[shared(rename = "…")]`.
#[proc_macro_derive(Shared, attributes(shared))]
pub fn derive_shared(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let input = syn::parse_macro_input!(input as DeriveInput);
    expand(&input).unwrap_or_else(Error::into_compile_error).into()
}

fn expand(input: &DeriveInput) -> syn::Result<TokenStream> {
    let name = &input.ident;
    let Data::Struct(data) = &input.data else {
        let advice = format!(
            "only a struct can derive `Shared`: derive `Default`, `Serialize` and `Deserialize` \
             for `{name}`, and use `Register<{name}>`"
        );
        return Err(Error::new(name.span(), advice));
    };
    if let Some(attribute) = input.attrs.iter().find(|it| it.path().is_ident("shared")) {
        let advice = "`#[shared]` belongs on a field: the name of a struct is not stored";
        return Err(Error::new_spanned(attribute, advice));
    }
    let crdt = library::path();
    let mut generics = input.generics.clone();
    let parameters: Vec<_> = input.generics.type_params().map(|it| it.ident.clone()).collect();
    let itself = [name.clone(), Ident::new("Self", Span::call_site())];
    let mut stored_names = Vec::new();
    let mut checks = Vec::new();
    let mut empties = Vec::new();
    let mut visits = Vec::new();
    for (index, (field, member)) in data.fields.iter().zip(data.fields.members()).enumerate() {
        let ty = &field.ty;
        // A bound on a recursive field would make the compiler go round in circles.
        if mentions(ty.to_token_stream(), &parameters) && !mentions(ty.to_token_stream(), &itself) {
            generics.make_where_clause().predicates.push(parse_quote!(#ty: #crdt::Shared));
        }
        let field_name = match &member {
            Member::Named(name) => name.unraw().to_string(),
            Member::Unnamed(index) => index.index.to_string(),
        };
        let check = format_ident!("SharedField{index}");
        let stored_name = renamed(field)?.unwrap_or_else(|| field_name.clone());
        if stored_names.contains(&stored_name) {
            let message = format!("two fields are stored under the name `{stored_name}`");
            return Err(Error::new(member.span(), message));
        }
        if stored_name != field_name && imports_as_empty(input, field) {
            let message = format!(
                "earlier exports would import with `{field_name}` empty: add \
                 `#[serde(alias = \"{stored_name}\")]`"
            );
            return Err(Error::new(member.span(), message));
        }
        let hash = hash(&stored_name);
        stored_names.push(stored_name);
        checks.push(field_trait(&crdt, &check, &field_name, ty));
        let path = quote_spanned!(ty.span()=> <#ty as #check>);
        empties.push(quote!(#member: #path::empty_field()));
        visits.push(quote!(#path::visit_field(&mut self.#member, __visit.field(#hash));));
    }
    let (parameters, arguments, bounds) = generics.split_for_impl();
    let own_bounds = &input.generics.where_clause;
    Ok(quote! {
        const _: () = {
            #(#checks)*

            #[automatically_derived]
            impl #parameters #crdt::Shared for #name #arguments #bounds {
                fn empty() -> Self {
                    Self { #(#empties),* }
                }

                fn visit(&mut self, __visit: #crdt::document::Visit<'_>) {
                    #(#visits)*
                }
            }

            #[automatically_derived]
            impl #parameters #crdt::document::Root for #name #arguments #own_bounds {
                type Form = #crdt::document::Derived;
            }
        };
    })
}

/// The name in a field's `#[shared(rename = "…")]`, if it has one.
fn renamed(field: &Field) -> syn::Result<Option<String>> {
    let mut name = None;
    for attribute in field.attrs.iter().filter(|it| it.path().is_ident("shared")) {
        attribute.parse_nested_meta(|option| {
            if !option.path.is_ident("rename") || name.is_some() {
                return Err(option.error("a field takes one `#[shared(rename = \"stored_name\")]`"));
            }
            name = Some(option.value()?.parse::<LitStr>()?.value());
            Ok(())
        })?;
    }
    Ok(name)
}

/// Whether serde knows a renamed field only by its new name, and silently takes the default if that is missing.
fn imports_as_empty(input: &DeriveInput, field: &Field) -> bool {
    let has_default = has_serde_option(&input.attrs, &["default"])
        || has_serde_option(&field.attrs, &["default"]);
    let own_handling = ["alias", "rename", "flatten", "skip", "skip_deserializing"];
    has_default && !has_serde_option(&field.attrs, &own_handling)
}

fn has_serde_option(attributes: &[Attribute], options: &[&str]) -> bool {
    let options: Vec<_> = options.iter().map(|it| Ident::new(it, Span::call_site())).collect();
    let mut of_serde = attributes.iter().filter(|it| it.path().is_ident("serde"));
    of_serde.any(|attribute| mentions(attribute.to_token_stream(), &options))
}

/// A trait that stands for `Shared` in one field, so that the compiler's error names the field.
fn field_trait(crdt: &TokenStream, name: &Ident, field: &str, ty: &Type) -> TokenStream {
    let message = format!("the field `{field}` can't be shared: {}", advice::for_type(ty));
    // In this attribute, braces enclose a parameter.
    let message = message.replace('{', "{{").replace('}', "}}");
    quote! {
        #[diagnostic::on_unimplemented(
            message = #message,
            label = "replicas can't merge this type",
            note = "a field is a `Register`, `Counter`, `Set`, `Map` or `List`, or a struct with `#[derive(Shared)]`",
            note = "a value in a `Register` needs `Default`, `Serialize` and `Deserialize`",
            note = "a value in a `Set` and a key of a `Map` need `Ord`, `Serialize` and `Deserialize`"
        )]
        trait #name {
            fn empty_field() -> Self;
            fn visit_field(&mut self, visit: #crdt::document::Visit<'_>);
        }

        #[diagnostic::do_not_recommend]
        impl<T: #crdt::Shared> #name for T {
            fn empty_field() -> Self {
                <T as #crdt::Shared>::empty()
            }

            fn visit_field(&mut self, __visit: #crdt::document::Visit<'_>) {
                <T as #crdt::Shared>::visit(self, __visit);
            }
        }
    }
}

fn mentions(tokens: TokenStream, names: &[Ident]) -> bool {
    tokens.into_iter().any(|token| match token {
        TokenTree::Ident(name) => names.contains(&name),
        TokenTree::Group(group) => mentions(group.stream(), names),
        TokenTree::Punct(_) | TokenTree::Literal(_) => false,
    })
}

/// FNV-1a with 64 bits. Stored states depend on this function.
fn hash(name: &str) -> u64 {
    let step = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    name.bytes().fold(0xcbf2_9ce4_8422_2325, step)
}

//! Finds the mutants of a source file. The kinds of change are those of `cargo-mutants`:
//!
//! - A function returns at once, with a plain value of its type.
//! - A binary operator is replaced, or a `!` is left out.
//! - The guard of a match arm is always true or always false. An arm is left out if there is a wildcard arm.
//!
//! Tests, constants and the arguments of macros are not changed.

use std::ops::Range;

use anyhow::Result;
use syn::{
    Attribute, BinOp, Block, Expr, Pat, ReturnType, Signature, Type, UnOp,
    spanned::Spanned,
    visit::{self, Visit},
};

/// A change of a source file.
#[derive(Debug)]
pub(super) struct Mutant {
    /// The function and the change, such as `Clock::sample: a [> to >=] b`. The name is unique in the file,
    /// and stays the same when lines move.
    pub(super) name: String,
    pub(super) line: usize,
    pub(super) change: Change,
}

/// The edit that makes a mutant. Positions are in bytes from the start of the file.
#[derive(Debug)]
pub(super) enum Change {
    /// The function whose body begins at this position returns this value.
    Return(usize, &'static str),
    /// The expression in this range is replaced with this text.
    Replace(Range<usize>, String),
    /// The arm whose pattern ends at this position never matches.
    SkipArm(usize),
}

/// The mutants of a file.
#[derive(Debug, Default)]
pub(super) struct Found {
    pub(super) mutants: Vec<Mutant>,
    /// The position of `const` in each `const fn`. It must be removed, because mutants are chosen at run time.
    pub(super) const_keywords: Vec<Range<usize>>,
}

/// Finds the mutants of the file with this text.
///
/// # Errors
/// The text is not Rust.
pub(super) fn find(source: &str) -> Result<Found> {
    let mut finder = Finder { source, scope: Vec::new(), found: Found::default() };
    finder.visit_file(&syn::parse_file(source)?);
    Ok(finder.found)
}

struct Finder<'a> {
    source: &'a str,
    /// The names of the type and of the function that the visitor is in.
    scope: Vec<String>,
    found: Found,
}

impl<'a> Finder<'a> {
    fn text(&self, node: &impl Spanned) -> &'a str {
        &self.source[node.span().byte_range()]
    }

    /// The first words of a node, on one line.
    fn excerpt(&self, node: &impl Spanned) -> String {
        const LONGEST: usize = 40;
        let words: Vec<_> = self.text(node).split_whitespace().collect();
        let mut text = words.join(" ").replace(" .", ".");
        if let Some((cut, _)) = text.char_indices().nth(LONGEST) {
            text.replace_range(cut.., "…");
        }
        text
    }

    fn add(&mut self, at: &impl Spanned, description: &str, change: Change) {
        let first = format!("{}: {description}", self.scope.join("::"));
        let mut name = first.clone();
        for number in 2.. {
            if self.found.mutants.iter().all(|other| other.name != name) {
                break;
            }
            name = format!("{first} ({number})");
        }
        self.found.mutants.push(Mutant { name, line: at.span().start().line, change });
    }

    fn replace(&mut self, expression: &impl Spanned, description: &str, text: String) {
        self.add(expression, description, Change::Replace(expression.span().byte_range(), text));
    }

    fn visit_function(&mut self, signature: &Signature, body: &Block) {
        self.scope.push(signature.ident.to_string());
        // An empty value is often what a constructor returns anyway.
        if signature.ident != "new" && signature.ident != "default" && !body.stmts.is_empty() {
            let start = body.brace_token.span.open().byte_range().end;
            for value in plain_values(&signature.output) {
                self.add(
                    &signature.ident,
                    &format!("return {value}"),
                    Change::Return(start, value),
                );
            }
        }
        self.visit_block(body);
        self.found.const_keywords.extend(signature.constness.iter().map(|it| it.span.byte_range()));
        self.scope.pop();
    }
}

impl Visit<'_> for Finder<'_> {
    fn visit_item(&mut self, item: &syn::Item) {
        match item {
            syn::Item::Fn(function) if !is_for_tests(&function.attrs) => {
                self.visit_function(&function.sig, &function.block);
            }
            syn::Item::Impl(block) if !is_for_tests(&block.attrs) => {
                self.scope.push(type_name(&block.self_ty));
                visit::visit_item_impl(self, block);
                self.scope.pop();
            }
            syn::Item::Mod(module) if !is_for_tests(&module.attrs) => self.visit_item_mod(module),
            syn::Item::Trait(definition) => self.visit_item_trait(definition),
            _ => {}
        }
    }

    fn visit_impl_item(&mut self, item: &syn::ImplItem) {
        if let syn::ImplItem::Fn(function) = item
            && !is_for_tests(&function.attrs)
        {
            self.visit_function(&function.sig, &function.block);
        }
    }

    fn visit_trait_item(&mut self, item: &syn::TraitItem) {
        if let syn::TraitItem::Fn(syn::TraitItemFn { sig, default: Some(body), .. }) = item {
            self.visit_function(sig, body);
        }
    }

    fn visit_expr_binary(&mut self, binary: &syn::ExprBinary) {
        if !binds(&binary.left) && !binds(&binary.right) {
            let (left, right) = (self.text(&binary.left), self.text(&binary.right));
            let before = self.excerpt(last_operand(&binary.left));
            let (old, after) = (self.text(&binary.op), self.excerpt(&binary.right));
            for new in replacements(old) {
                let description = format!("{before} [{old} to {new}] {after}");
                self.replace(binary, &description, format!("({left}) {new} ({right})"));
            }
        }
        visit::visit_expr_binary(self, binary);
    }

    fn visit_expr_unary(&mut self, unary: &syn::ExprUnary) {
        if matches!(unary.op, UnOp::Not(_)) {
            let description = format!("[without !] {}", self.excerpt(&unary.expr));
            self.replace(unary, &description, self.text(&unary.expr).to_owned());
        }
        visit::visit_expr_unary(self, unary);
    }

    fn visit_expr_match(&mut self, expression: &syn::ExprMatch) {
        let has_wildcard = expression.arms.iter().any(|arm| matches!(arm.pat, Pat::Wild(_)));
        for arm in &expression.arms {
            match &arm.pat {
                Pat::Guard(syn::PatGuard { guard, .. }) if !binds(guard) => {
                    for value in ["true", "false"] {
                        let description = format!("[always {value}] if {}", self.excerpt(guard));
                        self.replace(guard, &description, value.to_owned());
                    }
                }
                Pat::Guard(_) | Pat::Wild(_) => {}
                pattern if has_wildcard => {
                    let description = format!("[without arm] {}", self.excerpt(pattern));
                    let end = pattern.span().byte_range().end;
                    self.add(pattern, &description, Change::SkipArm(end));
                }
                _ => {}
            }
        }
        visit::visit_expr_match(self, expression);
    }
}

/// The operators that mutants substitute for `operator`.
fn replacements(operator: &str) -> &'static [&'static str] {
    match operator {
        "==" => &["!="],
        "!=" => &["=="],
        "&&" => &["||"],
        "||" => &["&&"],
        "<" => &["<=", "==", ">"],
        ">" => &[">=", "==", "<"],
        "<=" => &[">"],
        ">=" => &["<"],
        "+" => &["-", "*"],
        "-" | "*" => &["+", "/"],
        "/" => &["%", "*"],
        "%" => &["/", "+"],
        "&" => &["|", "^"],
        "|" | "^" => &["&"],
        "<<" => &[">>"],
        ">>" => &["<<"],
        "+=" => &["-=", "*="],
        "-=" => &["+=", "/="],
        "&=" => &["|="],
        "|=" | "^=" => &["&="],
        _ => &[],
    }
}

/// The values that a function is made to return. The compiler rejects those that its type does not have.
fn plain_values(output: &ReturnType) -> &'static [&'static str] {
    let ReturnType::Type(_, returned) = output else { return &["()"] };
    if matches!(**returned, Type::ImplTrait(_)) {
        return &[];
    }
    match type_name(returned).as_str() {
        "bool" => &["true", "false"],
        "u8" | "u16" | "u32" | "u64" | "u128" | "usize" | "i32" | "i64" | "i128" => &["0", "1"],
        "Option" => &["None", "Some(Default::default())"],
        "Result" => &["Ok(Default::default())"],
        _ => &["Default::default()"],
    }
}

/// The name of a type without its path and arguments; empty for a type without a name.
fn type_name(of: &Type) -> String {
    let Type::Path(path) = of else { return String::new() };
    path.path.segments.last().map(|last| last.ident.to_string()).unwrap_or_default()
}

/// The operand that is next to the following operator: `b` in `a && b`.
fn last_operand(expression: &Expr) -> &Expr {
    match expression {
        Expr::Binary(binary) if matches!(binary.op, BinOp::And(_) | BinOp::Or(_)) => &binary.right,
        _ => expression,
    }
}

/// Whether a condition contains a `let`. Such a condition can't be parenthesised, or joined by anything but `&&`.
fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Binary(binary) => binds(&binary.left) || binds(&binary.right),
        _ => matches!(condition, Expr::Let(_)),
    }
}

fn is_for_tests(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| {
        let condition = attribute.meta.require_list().map(|list| list.tokens.to_string());
        attribute.path().is_ident("cfg") && condition.is_ok_and(|condition| condition == "test")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(source: &str) -> Vec<String> {
        find(source).unwrap().mutants.into_iter().map(|mutant| mutant.name).collect()
    }

    #[test]
    fn a_mutant_is_named_for_its_function_and_its_change() {
        let source = "impl<T> Door<T> { fn is_open(&self) -> bool { !self.a && b == 1 } }";
        let expected = [
            "Door::is_open: return true",
            "Door::is_open: return false",
            "Door::is_open: !self.a [&& to ||] b == 1",
            "Door::is_open: [without !] self.a",
            "Door::is_open: b [== to !=] 1",
        ];
        assert_eq!(names(source), expected);
    }

    #[test]
    fn an_arm_is_left_out_only_if_a_wildcard_takes_its_place() {
        assert_eq!(names("fn new() { match a { A => {} B => {} } }"), [""; 0]);
        let expected =
            ["new: [without arm] A", "new: [always true] if b", "new: [always false] if b"];
        assert_eq!(names("fn new() { match a { A => {} B if b => {} _ => {} } }"), expected);
    }

    #[test]
    fn equal_changes_are_numbered() {
        let expected = ["new: [without !] a", "new: [without !] a (2)"];
        assert_eq!(names("fn new() { f(!a, !a) }"), expected);
    }

    #[test]
    fn tests_constants_and_chains_of_let_are_not_changed() {
        let source = "const A: u8 = 1 + 1; #[cfg(test)] mod tests { fn f() { 1 + 1; } }
                      fn new() { if let Some(a) = b && c && d {} }";
        assert_eq!(names(source), [""; 0]);
    }
}

//! Parses the query that selects several counters.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::limits::{DEFAULT_PAGE, MAX_PAGE, NAMES};
use super::problem::Problem;

/// The parameters of a list, as an error names them.
const KNOWN: &str = "`names` or `name` alone, or `prefix`, `after` and `limit`";

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Selection {
    /// The names from the parameter `names`, without duplicates, in request order.
    Names(Vec<String>),
    /// Like `Names`, but from repeated `name` parameters. A name may contain a comma, and a refused name does not
    /// prevent reading the others.
    Each(Vec<String>),
    /// Up to `limit` counters whose names begin with `prefix` and sort after `after`.
    Page { prefix: String, after: String, limit: usize },
}

impl Selection {
    pub(super) fn read(query: Option<&str>) -> Result<Self, Problem> {
        let mut names = None;
        let mut page = BTreeMap::<&str, Cow<'_, str>>::new();
        let mut each = None;
        for (name, value) in form_urlencoded::parse(query.unwrap_or_default().as_bytes()) {
            if name == "names" {
                let listed = value.split(',').map(str::trim).filter(|name| !name.is_empty());
                add_names(names.get_or_insert_default(), listed)?;
                continue;
            }
            if name == "name" {
                add_names(each.get_or_insert_default(), [&*value])?;
                continue;
            }
            let known = ["prefix", "after", "limit"].into_iter().find(|known| *known == name);
            let known = known.ok_or_else(|| Problem::parameter(&name, KNOWN))?;
            if *page.entry(known).or_insert_with(|| value.clone()) != value {
                return Err(Problem::Twice(known));
            }
        }
        match (names, each) {
            (None, None) => {}
            (Some(names), None) if page.is_empty() => return Ok(Self::Names(names)),
            (None, Some(each)) if page.is_empty() => return Ok(Self::Each(each)),
            _ => return Err(Problem::Names),
        }
        let limit = page.remove("limit").map_or(Some(DEFAULT_PAGE), |limit| limit.parse().ok());
        let limit = limit.filter(|limit| (1..=MAX_PAGE).contains(limit)).ok_or(Problem::Limit)?;
        let prefix = page.remove("prefix").unwrap_or_default().into_owned();
        let after = page.remove("after").unwrap_or_default().into_owned();
        if prefix.contains('*') {
            return Err(Problem::Prefix);
        }
        Ok(Self::Page { prefix, after, limit })
    }
}

fn add_names<'a>(
    names: &mut Vec<String>,
    more: impl IntoIterator<Item = &'a str>,
) -> Result<(), Problem> {
    for name in more {
        if names.iter().all(|known| known != name) {
            names.push(name.to_owned());
        }
        if names.len() > NAMES {
            return Err(Problem::Names);
        }
    }
    if names.is_empty() { Err(Problem::Names) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_selects_names_or_a_page_or_is_refused() {
        let read =
            |query: &str| Selection::read(Some(query)).map_err(|problem| problem.to_string());
        let names = ["b", "a", "c"].map(String::from).to_vec();
        assert_eq!(read("names=b,+a,&names=c%2Cb"), Ok(Selection::Names(names)));
        let page = Selection::Page { prefix: "p".into(), after: String::new(), limit: 7 };
        assert_eq!(read("prefix=p&after=&limit=7"), Ok(page));
        let many: String = (0..=NAMES).map(|number| format!("{number},")).collect();
        for (query, cause) in [
            (&*format!("names={many}"), "1 to 100"),
            ("names=", "1 to 100"),
            ("names=a&prefix=b", "no other parameter"),
            ("limit=1001", "1 to 1000"),
            ("limit=0", "1 to 1000"),
            ("limit=1&limit=2", "twice"),
            ("prefix=page-*", "`*`"),
            ("page=2", "`page`"),
        ] {
            assert!(read(query).is_err_and(|error| error.contains(cause)), "{query}");
        }
    }
}

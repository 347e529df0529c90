//! The oldest browsers that the game supports, which `.browserslistrc` lists.

const BROWSERSLISTRC: &str = include_str!("../../../../.browserslistrc");

/// Each browser's name in the list, and its oldest version.
fn oldest_supported_browsers() -> impl Iterator<Item = (&'static str, &'static str)> {
    let queries = BROWSERSLISTRC.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    queries.map(|query| query.split_once(" >= ").expect("each query is `NAME >= VERSION`"))
}

/// The option with which esbuild writes only syntax that the oldest supported browsers know.
pub(crate) fn esbuild_target() -> String {
    let targets: Vec<_> =
        oldest_supported_browsers().map(|(name, version)| format!("{name}{version}")).collect();
    format!("--target={}", targets.join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_notice_for_older_browsers_names_the_listed_versions() {
        let named = oldest_supported_browsers().map(|(name, version)| {
            format!("{name} {}", version.strip_suffix(".0").unwrap_or(version))
        });
        let named = named.collect::<Vec<_>>().join(", ");
        let notice = include_str!("../../../../static/not-loaded.js");
        assert!(notice.to_lowercase().contains(&named), "the notice lacks “{named}”");
    }
}

//! The documents that are published with the crate.

#[test]
fn no_link_leads_out_of_the_package() {
    for document in [include_str!("../README.md"), include_str!("../BENCHMARKS.md")] {
        assert_eq!(document.lines().find(|line| line.contains("](../")), None);
    }
}

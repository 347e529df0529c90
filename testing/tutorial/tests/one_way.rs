//! Readers copy the tutorial's code, so each piece of it has what an application needs later.

const TUTORIAL: &str = include_str!("../../../docs/ROOMS.md");

/// The line of each occurrence of `start`, from there on, with the line below.
fn lines_at(start: &str) -> Vec<(&'static str, &'static str)> {
    let places = TUTORIAL.match_indices(start).map(|(at, _)| TUTORIAL[at..].lines());
    let found: Vec<_> = places.filter_map(|mut lines| lines.next().zip(lines.next())).collect();
    assert!(!found.is_empty(), "the tutorial has no {start}");
    found
}

#[test]
fn every_room_has_a_strong_key() {
    for (room, _) in lines_at("<Room<") {
        assert!(room.contains("strong_key=true"), "{room}");
    }
}

#[test]
fn no_import_fails_with_a_missing_field() {
    for (_, below) in lines_at("Deserialize)]") {
        assert_eq!(below, "#[serde(default)]");
    }
}

#[test]
fn the_recipe_for_a_deadline_has_a_timer() {
    let recipe = TUTORIAL.split("```").find(|block| block.contains("fn is_open"));

    assert!(recipe.expect("the tutorial has the recipe").contains("Interval::new"));
}

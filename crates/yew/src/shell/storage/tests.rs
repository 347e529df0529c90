//! The browser's storage.

use wasm_bindgen_test::wasm_bindgen_test;

use super::Memory;

#[wasm_bindgen_test]
fn a_stored_text_is_found_until_it_is_removed() {
    for memory in [Memory::Tab, Memory::Person] {
        memory.save("test.text", "α and β");
        assert_eq!(memory.load("test.text").as_deref(), Some("α and β"));
        memory.forget("test.text");
        assert_eq!(memory.load("test.text"), None);
    }
}

#[wasm_bindgen_test]
fn the_two_storages_are_separate() {
    Memory::Tab.save("test.apart", "tab");
    assert_eq!(Memory::Person.load("test.apart"), None);
    Memory::Tab.forget("test.apart");
}

#[wasm_bindgen_test]
fn every_byte_value_survives() {
    let bytes: Vec<u8> = (0..=255).collect();
    Memory::Tab.save_bytes("test.bytes", &bytes);
    assert_eq!(Memory::Tab.load_bytes("test.bytes"), Some(bytes));
    Memory::Tab.forget("test.bytes");
}

/// The text is larger than any browser allows.
#[wasm_bindgen_test]
fn a_text_that_the_browser_refuses_is_kept_by_the_page() {
    let text = "x".repeat(16 * 1024 * 1024);
    Memory::Tab.save("test.large", &text);
    let storage = web_sys::window().unwrap().session_storage().unwrap().unwrap();
    assert_eq!(storage.get_item("test.large").unwrap(), None);
    assert_eq!(Memory::Tab.load("test.large").map(|found| found.len()), Some(text.len()));
    Memory::Tab.forget("test.large");
    assert_eq!(Memory::Tab.load("test.large"), None);
}

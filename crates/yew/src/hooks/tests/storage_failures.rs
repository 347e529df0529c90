//! The log names the cause when the browser's storage fails.

use js_sys::Function;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

thread_local! {
    static LINES: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Records the lines about storage.
struct Logger;

impl log::Log for Logger {
    fn enabled(&self, _: &log::Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &log::Record<'_>) {
        let line = record.args().to_string();
        if line.contains("storage") {
            LINES.with_borrow_mut(|lines| lines.push(line));
        }
    }

    fn flush(&self) {}
}

/// Enters a new room, and stores one item.
async fn enter(keep: bool) -> Mounted<Shopping> {
    // Another test may have installed the logger already.
    _ = log::set_logger(&Logger);
    log::set_max_level(log::LevelFilter::Warn);
    LINES.take();
    let page = Mounted::<Shopping>::new(|probe, on_error| {
        html! {
            <Room<Shopping> application="failing" room_key={RoomKey::strong()} {keep} {on_error}>
                { probe }
            </Room<Shopping>>
        }
    })
    .await;
    page.add("tea");
    next_frame().await;
    until("the first save", || !keep || page.view(|it| it.kept == Kept::OnDevice)).await;
    page
}

/// What is logged when an item is added while a `method` of the browser throws this `exception`.
async fn logged_while_throwing(keep: bool, method: &str, exception: &str) -> Vec<String> {
    let page = enter(keep).await;
    let replace = format!(
        "const original = {method};
        {method} = () => {{ throw new DOMException('details', '{exception}'); }};
        return () => {method} = original;"
    );
    let restore = Function::from(Function::new_no_args(&replace).call0(&JsValue::NULL).unwrap());

    page.add("jam");
    page.wait_for_error(Error::Storage).await;

    restore.call0(&JsValue::NULL).unwrap();
    page.unmount().await;
    LINES.take()
}

const CAUSES: [(&str, &str); 3] = [
    ("QuotaExceededError", "is full"),
    ("SecurityError", "is forbidden"),
    ("UnknownError", "has failed"),
];

#[wasm_bindgen_test]
async fn a_room_that_is_not_kept_logs_the_cause_without_the_browsers_message() {
    for (exception, cause) in CAUSES {
        let lines = logged_while_throwing(false, "Storage.prototype.setItem", exception).await;

        let line = format!(
            "the room is not saved in this tab: the browser's storage {cause} ({exception})"
        );
        assert_eq!(lines, [line]);
    }
}

#[wasm_bindgen_test]
async fn a_kept_room_logs_the_cause_once() {
    for (exception, cause) in CAUSES {
        let lines = logged_while_throwing(true, "IDBObjectStore.prototype.put", exception).await;

        assert_eq!(lines.len(), 1, "{lines:?}");
        assert!(lines[0].contains(&format!("storage {cause} (")), "{lines:?}");
        assert!(lines[0].contains(exception), "{lines:?}");
    }
}

#[wasm_bindgen_test]
async fn a_kept_room_logs_that_its_storage_was_cleared() {
    let page = enter(true).await;

    idb::Factory::new().unwrap().delete("seesaw rooms").unwrap().await.unwrap();
    page.add("jam");
    page.wait_for_error(Error::Storage).await;

    assert_eq!(
        LINES.take(),
        ["the room is not saved on this device: the browser's storage was cleared"]
    );
    page.unmount().await;
}

//! What the program does about its volume in our images. A mount namespace stands for the container, and `data` in a
//! temporary folder for `/data`.

use std::fs;

use crate::kept::file::Folder;

const IMPORT: &str = "seesaw-server counter import --store=data/store < counts";
const RESTORE: &str = "seesaw-server rooms restore --keep-rooms=data/store rooms";

/// A machine with a backup of each kind; `None` if it has no mount namespaces.
async fn machine() -> Option<Folder> {
    let folder = Folder::new();
    if folder.shell("unshare -rm true", []).await.is_err() {
        harness::skip::because("there are no mount namespaces");
        return None;
    }
    fs::create_dir(folder.path("data")).expect("it is writable");
    fs::create_dir(folder.path("volume")).expect("it is writable");
    fs::copy("tests/released/clean/export.txt", folder.path("counts")).expect("it exists");
    fs::copy("tests/released/rooms/store", folder.path("rooms")).expect("it exists");
    Some(folder)
}

/// Runs `command` after the script `mounts`. Returns all that it prints, or its error.
async fn run(machine: &Folder, mounts: &str, command: &str) -> Result<String, String> {
    let data = machine.path("data").canonicalize().expect("it exists");
    let script = format!(
        "unshare -rm sh -c '{mounts} && {command}' > said 2>&1 && cat said || {{ cat said >&2; false; }}"
    );
    machine.shell(&script, [("SEESAW_VOLUME", data.display().to_string())]).await
}

#[tokio::test]
async fn an_import_or_a_restore_needs_a_volume_as_the_server_does() {
    for command in [IMPORT, RESTORE] {
        let Some(machine) = machine().await else { return };

        let refused = run(&machine, "true", command).await.expect_err(command);
        assert!(refused.contains("no volume is mounted"), "{refused}");
        assert!(refused.contains("let user 0 and group 0 write"), "{refused}");
        assert!(!machine.path("data/store").exists());

        run(&machine, "mount --bind volume data", command).await.expect(command);
        assert!(machine.path("volume/store").exists());
    }
}

#[tokio::test]
async fn a_store_is_read_without_a_volume() {
    let Some(machine) = machine().await else { return };
    for (fixture, command) in [
        ("clean/counter", "seesaw-server counter export --store=data/store"),
        ("rooms/store", "seesaw-server rooms back-up --keep-rooms=data/store copy"),
    ] {
        fs::copy(format!("tests/released/{fixture}"), machine.path("data/store")).expect(fixture);

        run(&machine, "true", command).await.expect(command);
    }
}

#[tokio::test]
async fn mounting_only_the_file_of_a_store_is_refused() {
    let Some(machine) = machine().await else { return };
    let mounts = "touch volume/store data/store && mount --bind volume/store data/store";
    let node = "seesaw-server --port=0 --keep-rooms=data/store --nats=127.0.0.1:1";
    for command in [IMPORT, RESTORE, "seesaw-server --port=0 --store=data/store", node] {
        let refused = run(&machine, mounts, command).await.expect_err(command);

        assert!(refused.contains("mount the folder"), "{refused}");
    }
}

#[tokio::test]
async fn a_tmpfs_gets_a_warning() {
    let Some(machine) = machine().await else { return };
    // The server logs its warnings before it finds that the folder is no store.
    let server = "! seesaw-server --port=0 --listen=127.0.0.1 --keep-rooms=data/no/store";
    for command in [IMPORT, RESTORE, server] {
        let said = run(&machine, "mount -t tmpfs memory data", command).await.expect(command);

        assert!(said.contains("is on a file system in memory"), "{said}");
    }
}

/// A user namespace without a mapping takes all privileges, even from root.
#[tokio::test]
async fn a_disk_that_the_user_may_not_write_gives_an_error_that_names_the_user() {
    let Some(machine) = machine().await else { return };
    let server = "seesaw-server --port=0 --listen=127.0.0.1";
    let with_counter = format!("{server} --store=data/store");
    let with_rooms = format!("{server} --keep-rooms=data/store");
    for command in [IMPORT, RESTORE, &with_counter, &with_rooms] {
        let mounts = "chmod 555 volume && mount --bind volume data";

        let refused = run(&machine, mounts, &format!("unshare -U {command}")).await;

        let refused = refused.expect_err(command);
        assert!(refused.contains("Permission denied"), "{refused}");
        assert!(refused.contains("this process runs as user "), "{refused}");
    }
}

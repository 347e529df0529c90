//! The commands of `docs/OPERATING.md` for backups, taken from that page. A temporary folder stands for the machine.

use std::fs;

use super::file::Folder;
use super::jetstream::Bus;
use super::{Node, piece};
use crate::counter::json;
use crate::deploy::compose_default;
use crate::program::log;
use crate::support::{request, within};

const PAGE: &str = include_str!("../../../../../docs/OPERATING.md");

/// How the page runs the program under compose.
const COMPOSE: &str = "docker compose --file deploy/compose.yaml run --rm -T";

/// The commands in the page's blocks that contain all these `words`.
fn commands(words: &[&str]) -> Vec<String> {
    commands_in(PAGE, words)
}

/// As [`commands`], for the text from a heading to the next one.
fn commands_under(heading: &str, words: &[&str]) -> Vec<String> {
    let (_, rest) = PAGE.split_once(&format!("# {heading}\n")).expect(heading);
    commands_in(rest.split_once("\n#").map_or(rest, |(section, _)| section), words)
}

fn commands_in(text: &str, words: &[&str]) -> Vec<String> {
    let blocks: String = text.split("```").filter_map(|block| block.strip_prefix("sh")).collect();
    let blocks = blocks.replace("\\\n    ", "");
    let lines = blocks.lines().filter(|line| words.iter().all(|word| line.contains(word)));
    let found: Vec<_> = lines.map(str::to_owned).collect();
    assert!(!found.is_empty(), "no command has {words:?}");
    found
}

/// Moves the absolute paths of a command into `folder`.
fn below(folder: &Folder, command: &str) -> String {
    command.replace(" /", &format!(" {}", folder.path("").display()))
}

fn machine_with(folders: &[&str]) -> Folder {
    let machine = Folder::new();
    folders.iter().for_each(|it| fs::create_dir_all(machine.path(it)).expect("it is writable"));
    machine
}

#[tokio::test]
async fn the_commands_for_compose_find_the_stores_of_the_container() {
    let machine = machine_with(&["counts", "backups", "var"]);
    std::os::unix::fs::symlink("../backups", machine.path("var/backups")).expect("it is writable");
    let [counter, rooms] = [&compose_default("SEESAW_STORE"), "/counts/rooms"]
        .map(|store| machine.path(&store[1..]).display().to_string());
    Node::start(&["--store", &counter, "--keep-rooms", &rooms]).await.kill().await;
    fs::write(machine.path("junk"), "").expect("it is writable");
    for command in commands(&[COMPOSE]) {
        let (_, arguments) = command.split_once(" server ").expect("it names the service");
        let variables = [("SEESAW_STORE", counter.clone()), ("SEESAW_KEEP_ROOMS", rooms.clone())];
        let script = below(&machine, &format!("seesaw-server {arguments}"));
        machine.shell(&script, variables).await.expect(&command);
    }
    assert!(machine.path("backups/seesaw-counter").exists());
    assert!(machine.path("backups/seesaw-rooms").exists());
}

#[tokio::test]
async fn the_nightly_backup_of_a_file_fails_after_the_move_to_nats() {
    let Some(bus) = Bus::start("", "") else { return };
    let machine = machine_with(&["var/lib/seesaw", "var/backups"]);
    let first = |words| {
        below(&machine, &commands(&[words])[0])
            .replace("nats.internal:4222", &bus.nats.address.to_string())
    };
    let start = async |line: String| Node::start(&Vec::from_iter(line.split(' ').skip(1))).await;
    let single = start(below(&machine, "seesaw-server --keep-rooms /var/lib/seesaw/rooms")).await;
    assert_eq!(single.put(1, piece(1, 5), &[]).await, None);
    single.kill().await;

    let nightly = first("back-up --keep-rooms");
    machine.shell(&nightly, []).await.expect(&nightly);
    let node = start(first("seesaw-server --nats")).await;
    assert_eq!(node.read(1).await, [piece(1, 5)]);
    let error = machine.shell(&nightly, []).await.expect_err("the file is stale");
    assert!(error.contains("give this command `--nats`"), "{error}");
    machine.shell(&first("back-up --nats"), []).await.expect("it names the stream");
}

#[tokio::test]
async fn an_old_state_is_read_and_the_rooms_move_back_while_the_variable_names_nats() {
    let Some(bus) = Bus::start("", "") else { return };
    let machine = machine_with(&["var/lib/seesaw", "var/backups"]);
    let nats = bus.nats.address.to_string();
    let run = async |command: &str| {
        let script = below(&machine, command).replace("nats.internal:4222", &nats);
        machine.shell(&script, [("SEESAW_NATS", nats.clone())]).await.expect(command);
    };
    let store = |name| format!("--keep-rooms={}", machine.path(name).display());
    let file = store("var/lib/seesaw/rooms");
    let single = Node::start(&[&file]).await;
    assert_eq!(single.put(1, piece(1, 5), &[]).await, None);
    single.kill().await;
    let node = Node::start(&[&file, "--nats", &nats]).await;
    run(&commands(&["back-up --nats"])[0]).await;
    assert_eq!(node.put(1, piece(2, 5), &[1]).await, None);

    run(&commands_under("Read an old state", &["rooms restore"])[0]).await;
    node.kill().await;
    for command in commands_under("Move back to a file", &["seesaw-server rooms"]) {
        run(&command).await;
    }

    assert_eq!(Node::start(&[&store("yesterday")]).await.read(1).await, [piece(1, 5)]);
    let single = Node::start(&[&file]).await;
    assert_eq!(single.read(1).await, [piece(2, 5)]);

    assert_eq!(single.put(2, piece(3, 5), &[]).await, None);
    let forgotten = below(&machine, &commands(&["back-up --nats"])[0]);
    let outcome = machine.shell(&forgotten.replace("nats.internal:4222", &nats), []).await;
    assert!(outcome.is_err_and(|error| error.contains("without `--nats`")));
}

#[tokio::test]
async fn the_junk_of_a_full_store_is_removed_and_the_earlier_rooms_stay() {
    let Some(bus) = Bus::start("", "") else { return };
    for nats in [None, Some(format!("--nats={}", bus.nats.address))] {
        let machine = machine_with(&["var/lib/seesaw", "var/backups"]);
        let file = below(&machine, "--keep-rooms /var/lib/seesaw/rooms");
        let run = async |command: &str| {
            let script = below(&machine, command).replace(&file, nats.as_ref().unwrap_or(&file));
            machine.shell(&script, []).await.expect(command);
        };
        let options = file.split(' ').chain(nats.as_deref()).chain(["--max-kept-size=100kB"]);
        let options = Vec::from_iter(options);
        let nightly = &commands_under("Back up", &["back-up --keep-rooms"])[0];
        let node = Node::start(&options).await;
        assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
        run(nightly).await;
        assert_eq!(node.put(1, piece(2, 5), &[]).await, None);
        for room in 2..6 {
            assert_eq!(node.put(room, piece(1, 22_000), &[]).await, None);
        }
        assert!(node.put(1, piece(3, 20_000), &[]).await.is_some());
        node.kill().await;

        for command in commands_under("Clear a full store", &[]) {
            if !command.contains(COMPOSE) {
                run(&command).await;
            }
        }

        let node = Node::start(&options).await;
        assert_eq!(node.read(1).await, [piece(1, 5), piece(2, 5)]);
        assert_eq!(node.put(1, piece(3, 90_000), &[]).await, None);
        run(nightly).await;
    }
}

#[tokio::test]
async fn nodes_work_with_exactly_the_subjects_that_the_page_allows() {
    let (_, rest) = PAGE.split_once("If NATS restricts subjects").expect("the page says it");
    let sentence = rest.split_once("`.").expect("it ends with a subject").0;
    let subjects = sentence.split('`').skip(1).step_by(2);
    let subjects = subjects.map(|it| format!("'{}'", it.replace("REALM", "seesaw")));
    let subjects = subjects.collect::<Vec<_>>().join(", ");
    let user =
        format!("{{ user: u, permissions: {{ publish: [{subjects}], subscribe: [{subjects}] }} }}");
    let login = format!("authorization {{ users: [{user}] }}\nno_auth_user: u");
    let Some(bus) = Bus::start("", &login) else { return };
    let folder = Folder::new();
    let [a, b] = ["a", "b"].map(|name| format!("--store={}", folder.path(name).display()));
    let a = bus.node(&[&a]).await;
    let b = bus.node(&[&b]).await;

    assert_eq!(a.put(1, piece(1, 5), &[]).await, None);
    assert_eq!(request(a.address, "POST", "/increment", &[]).await.status, 200);

    assert_eq!(b.put(1, piece(2, 5), &[1]).await, None);
    let count = async || json(&request(b.address, "GET", "/counter", &[]).await)["value"].clone();
    within(async { while count().await != "1" || b.metric("seesaw_nodes").await != 1 {} }).await;
    folder.run(&format!("rooms back-up --nats={} copy", bus.nats.address)).await.expect("it may");
    assert!(!log(a.process).await.contains("Violation"));
}

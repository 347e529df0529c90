//! Runs parts of the test command in a second process, on the CPU time that nothing else wants. The
//! end-to-end tests spend most of their time waiting for rounds to end.

use std::{
    env,
    fs::File,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use anstream::{print, println};
use anyhow::{Context, Result, ensure};
use fs_err as fs;
use tempfile::NamedTempFile;
use xtask_play::{process::command, workspace::Workspace};

use super::TestPart;

/// Programs that run another one with the lowest priority, the most effective first. Under Linux's idle
/// policy a process gives up its processor as soon as another one can run.
const LOWEST_PRIORITY: [(&str, &str); 2] = [("chrt", "--idle 0"), ("nice", "-n 19")];

/// A running `xtask test` with some of the parts.
pub(super) struct Background {
    child: Child,
    log: PathBuf,
    skipped: NamedTempFile,
}

impl Background {
    /// Whether this system can lower a program's priority. Otherwise the parts would disturb the browsers.
    pub(super) fn is_possible() -> bool {
        with_lowest_priority().is_some()
    }

    /// Starts `parts`, with `--all` if `all` is set.
    ///
    /// # Errors
    /// It is not [possible](Self::is_possible), or the process can't be started.
    pub(super) fn start(workspace: &Workspace, parts: &[TestPart], all: bool) -> Result<Self> {
        // `cargo xtask` has started this program by its path, which stays valid if cargo builds it again.
        let program = env::args_os().next().context("this program has no path")?;
        fs::create_dir_all(workspace.scratch())?;
        let log = workspace.scratch().join("background.log");
        let output = File::create(&log)?;

        let mut test = with_lowest_priority().context("no program lowers the priority")?;
        test.arg(program).arg("test").args(parts.iter().map(|part| part.name()));
        if all {
            test.arg("--all");
        }
        let skipped = NamedTempFile::new()?;
        test.env(harness::skip::LIST, skipped.path());
        test.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);

        println!("Meanwhile: {}, with the output in {}", TestPart::names(parts), log.display());
        let child = test.spawn().context("can't start the second process")?;
        Ok(Self { child, log, skipped })
    }

    /// Waits for the parts, prints their output, and writes what they skipped to `list`.
    ///
    /// # Errors
    /// One of their steps failed.
    pub(super) fn finish(mut self, list: &Path) -> Result<()> {
        let status = self.child.wait()?;
        print!("{}", String::from_utf8_lossy(&fs::read(&self.log)?));
        fs::write(list, fs::read(self.skipped.path())?)?;
        ensure!(status.success(), "the table above names the steps ({status})");
        Ok(())
    }
}

/// The beginning of a command that runs a program with the lowest priority.
fn with_lowest_priority() -> Option<Command> {
    let works = |&(program, line): &(&str, &str)| {
        command(program, line).arg("true").output().is_ok_and(|output| output.status.success())
    };
    LOWEST_PRIORITY.into_iter().find(works).map(|(program, line)| command(program, line))
}

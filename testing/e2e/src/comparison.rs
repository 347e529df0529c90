//! The builds of the app that a measurement compares. `cargo xtask bench --beside` passes them as arguments.

use std::{env, path::PathBuf, rc::Rc};

use anyhow::Result;

use crate::{server::Server, testbed::Testbed};

/// What a program of measurements is asked for. Its arguments are `[--brief] [FOLDER]`.
#[derive(Debug)]
pub struct Comparison {
    /// The builds that are measured in turns: the one in the folder, if there is one, and then this one.
    pub builds: Vec<Build>,
    /// Whether to measure only the cases that have a goal, and each of them once.
    pub is_brief: bool,
}

impl Comparison {
    /// Reads the program's arguments.
    #[must_use]
    pub fn from_arguments() -> Self {
        let (flags, folders): (Vec<_>, _) = env::args_os().skip(1).partition(|it| it == "--brief");
        let others = folders.into_iter().map(|folder| Build::Other(folder.into()));
        Self { builds: others.chain([Build::This]).collect(), is_brief: !flags.is_empty() }
    }

    /// Returns `full`, or `brief` for a brief comparison.
    pub fn choose<T>(&self, full: T, brief: T) -> T {
        if self.is_brief { brief } else { full }
    }
}

/// A build of the app.
#[derive(Debug)]
pub enum Build {
    /// The app that the server contains.
    This,
    /// The app in this folder. If it speaks another protocol, the folder also has its `seesaw-bot`.
    Other(PathBuf),
}

impl Build {
    /// The name of a case in a table. Only another build is named in it.
    #[must_use]
    pub fn label(&self, case: &str) -> String {
        match self {
            Self::This => case.to_owned(),
            Self::Other(folder) => format!("{case} ({})", folder.display()),
        }
    }

    /// Starts a server with this build and these options. Further players open its page.
    pub async fn serve(&self, testbed: &Testbed, options: &[&str]) -> Result<Rc<Server>> {
        let mut options: Vec<String> = options.iter().map(|&option| option.into()).collect();
        if let Self::Other(folder) = self {
            options.push(format!("--dist={}", folder.display()));
            let bot = folder.join("seesaw-bot");
            testbed.bot.replace(bot.exists().then_some(bot));
        }
        testbed.start_server(&options).await
    }
}

//! Explains the file errors that a container or the systemd unit's sandbox causes. The operator's shell is outside of
//! both, so the same path looks fine there.

use std::io::{self, ErrorKind};
use std::iter::successors;
use std::path::{Component, Path, PathBuf};

use super::systemd::state_directory;

/// The folders that `ProtectHome=` hides.
const HOMES: [&str; 3] = ["/home", "/root", "/run/user"];

/// The folders that `PrivateTmp=` replaces.
const TEMPORARY: [&str; 2] = ["/tmp", "/var/tmp"];

/// The maximum number of symbolic links that are followed, as on Linux.
const LINKS: usize = 40;

/// How the operator changes the unit.
const EDIT: &str = "with `systemctl edit seesaw-server`";

/// What the server does with a path.
#[derive(Clone, Copy)]
pub(crate) enum Access {
    Read,
    Write,
}

/// Adds the missing target of a link to an error at `path`, and in a systemd service the cause and the remedy. The error
/// keeps its kind.
pub(crate) fn explain(error: io::Error, path: &Path, access: Access) -> io::Error {
    let error = with_missing_target(error, path);
    let Some(state) = state_directory() else { return error };
    let is_hidden = |home: &str| Path::new(home).read_dir().is_err();
    match advice(error.kind(), path, access, &state, is_hidden) {
        Some(advice) => io::Error::new(error.kind(), format!("{error}; {advice}")),
        None => error,
    }
}

/// Fails with the remedy if a service would store data at `path`, and systemd would delete that data.
pub(crate) fn check_lasting(path: &Path) -> Result<(), String> {
    let Some(state) = state_directory() else { return Ok(()) };
    let resolved = resolve(path);
    if !is_temporary(&resolved) || resolved.starts_with(resolve(&state)) {
        return Ok(());
    }
    Err(format!(
        "the unit's `PrivateTmp=` deletes {} whenever the service stops; choose a path in {}",
        path.display(),
        state.display()
    ))
}

/// A link whose target is missing, as when a container mounts only the link's folder, is still listed by `ls`.
fn with_missing_target(error: io::Error, path: &Path) -> io::Error {
    let has_broken_link = path.ancestors().any(|it| it.is_symlink() && !it.exists());
    if error.kind() != ErrorKind::NotFound || !has_broken_link {
        return error;
    }
    let target = describe_target(path, &resolve(path));
    io::Error::new(error.kind(), format!("{error}; the path has a link, and {target} is missing"))
}

fn advice(
    error: ErrorKind,
    given: &Path,
    access: Access,
    state: &Path,
    is_hidden: impl Fn(&str) -> bool,
) -> Option<String> {
    let path = resolve(given);
    let is_state = path.starts_with(resolve(state));
    let hidden_home = HOMES.into_iter().find(|home| path.starts_with(home) && is_hidden(home));
    let state = state.display();
    let remedy = match access {
        Access::Read => "move it to a folder such as /srv or /etc/seesaw".to_owned(),
        Access::Write => format!("choose a path in {state}"),
    };
    let advice = match (error, hidden_home) {
        // systemd may map the ids in this folder, so the ids of this process would be the wrong ones for `chown`.
        (ErrorKind::PermissionDenied, _) if is_state => format!(
            "the files in {state} must belong to that folder's owner: run `chown -R --reference={state}/ {state}/`"
        ),
        // The sandbox does not restrict this folder.
        _ if is_state => return None,
        (ErrorKind::PermissionDenied, Some(home)) => {
            format!("the unit hides {home} from the service (`ProtectHome=`): {remedy}")
        }
        (ErrorKind::PermissionDenied, None) => format!(
            "the service has its own user: give a group access to that path, to {}, and to all folders above them, \
             and add the group to `SupplementaryGroups=` {EDIT}",
            describe_target(given, &path)
        ),
        (ErrorKind::ReadOnlyFilesystem, _) => format!(
            "the unit restricts where the service may write: {remedy}, or add the folder to `ReadWritePaths=` {EDIT}"
        ),
        (ErrorKind::NotFound, _) if is_temporary(&path) => {
            format!("the unit hides /tmp and /var/tmp from the service (`PrivateTmp=`): {remedy}")
        }
        (ErrorKind::NotFound, _) if path.is_relative() => {
            "a service needs an absolute path, without `~` or variables".to_owned()
        }
        _ => return None,
    };
    Some(advice)
}

fn describe_target(given: &Path, resolved: &Path) -> String {
    if given == resolved {
        // The service can't see a link in a folder that it may not enter.
        return "the target of any link in it".to_owned();
    }
    let mut target = PathBuf::new();
    for part in resolved.components() {
        if part == Component::ParentDir && target.file_name().is_some() {
            target.pop();
        } else {
            target.push(part);
        }
    }
    format!("its target {}", target.display())
}

fn is_temporary(path: &Path) -> bool {
    TEMPORARY.iter().any(|folder| path.starts_with(folder))
}

/// Follows the symbolic links in a path. Unlike `canonicalize`, this works if the target is hidden or missing.
pub(crate) fn resolve(path: &Path) -> PathBuf {
    let follow_one = |path: &PathBuf| {
        path.ancestors().find_map(|link| {
            let target = link.parent()?.join(link.components().as_path().read_link().ok()?);
            Some(target.join(path.strip_prefix(link).ok()?))
        })
    };
    successors(Some(path.to_owned()), follow_one).take(LINKS).last().expect("it begins with `path`")
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::io::ErrorKind::{NotFound, PermissionDenied, ReadOnlyFilesystem, StorageFull};

    use super::*;

    /// The advice in a sandbox that hides only `/run/user`, which is a real folder on every distribution.
    fn advice_at(error: ErrorKind, path: impl AsRef<Path>) -> Option<String> {
        let state = Path::new("/var/lib/seesaw");
        advice(error, path.as_ref(), Access::Write, state, |home| home == "/run/user")
    }

    #[test]
    fn each_restriction_is_named_with_its_remedy() {
        for (error, path, expected) in [
            (
                PermissionDenied,
                "/run/user/7/a",
                "`ProtectHome=`): choose a path in /var/lib/seesaw",
            ),
            (PermissionDenied, "/home/ada/a", "`SupplementaryGroups=`"),
            (PermissionDenied, "/var/lib/seesaw/a", "--reference=/var/lib/seesaw/ "),
            (
                ReadOnlyFilesystem,
                "/srv/a",
                "/var/lib/seesaw, or add the folder to `ReadWritePaths=`",
            ),
            (NotFound, "/var/tmp/a/b", "`PrivateTmp=`"),
            (NotFound, "~/a", "absolute path"),
        ] {
            let advice = advice_at(error, path).expect(path);
            assert!(advice.contains(expected), "{path}: {advice}");
        }
    }

    #[test]
    fn the_sandbox_is_not_blamed_for_other_errors() {
        assert_eq!(advice_at(NotFound, "/srv/a"), None);
        assert_eq!(advice_at(StorageFull, "/srv/a"), None);
        assert_eq!(advice_at(ReadOnlyFilesystem, "/var/lib/seesaw/a"), None);
    }

    #[test]
    fn the_target_of_certbots_link_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().canonicalize().unwrap();
        let link = root.join("live/games/privkey.pem");
        std::fs::create_dir_all(root.join("live/games")).unwrap();
        std::os::unix::fs::symlink("../../archive/games/privkey1.pem", &link).unwrap();

        let advice = advice_at(PermissionDenied, link).unwrap();

        let target = format!("its target {}/archive/games/privkey1.pem,", root.display());
        assert!(advice.contains(&target), "{advice}");
    }

    #[test]
    fn the_missing_target_of_a_link_is_named_outside_a_service_too() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path().canonicalize().unwrap();
        let link = root.join("live/games/privkey.pem");
        std::fs::create_dir_all(root.join("live/games")).unwrap();
        std::os::unix::fs::symlink("../../archive/games/privkey1.pem", &link).unwrap();

        let error = explain(NotFound.into(), &link, Access::Read);

        let target = format!("{}/archive/games/privkey1.pem", root.display());
        assert!(error.to_string().contains(&target), "{error}");
        assert_eq!(error.kind(), NotFound);
    }

    #[test]
    fn a_link_that_works_is_not_blamed_for_a_missing_file() {
        let folder = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink(".", folder.path().join("link")).unwrap();

        for path in ["missing", "link/missing"] {
            let error = explain(NotFound.into(), &folder.path().join(path), Access::Read);
            assert_eq!(error.to_string(), io::Error::from(NotFound).to_string(), "{path}");
        }
    }

    #[test]
    fn a_link_into_a_hidden_folder_is_followed() {
        let folder = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/run/user/7", folder.path().join("link")).unwrap();

        for path in ["link", "link/", "link/a"] {
            let advice = advice_at(PermissionDenied, folder.path().join(path)).unwrap();
            assert!(advice.contains("hides /run/user"), "{path}: {advice}");
        }
    }
}

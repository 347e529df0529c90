//! Chooses the STUN server of a shared game. A tunnel carries no UDP, so distant friends can't reach the STUN service
//! of our own server, and without another one they get no direct path.

use crate::server_options::ServerOptions;

/// Cloudflare already sees the addresses of those who use its tunnel, so its STUN server adds no further party.
const CLOUDFLARE: &str = "stun:stun.cloudflare.com:3478";

/// Which STUN servers the players' browsers ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stun {
    Cloudflare,
    /// The user has named the servers.
    Chosen,
    /// The user wants no STUN, or no direct paths at all.
    Unwanted,
}

impl Stun {
    /// `--stun-listen` is not a choice of a server: browsers would look for that port at the tunnel's address.
    pub(crate) fn choose(options: &ServerOptions) -> Self {
        if options.is_on((&["--relay-only"], "SEESAW_RELAY_ONLY")) {
            return Self::Unwanted;
        }
        if options.value((&["--stun"], "SEESAW_STUN")).is_some() {
            return Self::Chosen;
        }
        if options.is_on((&["--no-stun"], "SEESAW_NO_STUN")) {
            return Self::Unwanted;
        }
        Self::Cloudflare
    }

    /// The argument that the server needs in addition to the user's.
    pub(super) fn server_argument(self) -> Option<String> {
        (self == Self::Cloudflare).then(|| format!("--stun={CLOUDFLARE}"))
    }

    /// A sentence that tells the user of the choice.
    pub(super) fn notice(self) -> String {
        match self {
            Self::Cloudflare => {
                format!("To connect directly, browsers ask Cloudflare's STUN server, {CLOUDFLARE}.")
            }
            Self::Chosen => "To connect directly, browsers ask the servers that you chose.".into(),
            Self::Unwanted => "With your options, expect distant friends to be relayed.".into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server_options::tests::given;

    #[test]
    fn distant_friends_get_a_stun_server_that_they_can_reach() {
        for (line, variable) in [
            ("", ""),
            ("", "SEESAW_STUN="),
            ("", "SEESAW_RELAY_ONLY=false"),
            ("--relay-only no", "SEESAW_RELAY_ONLY=true"),
            ("--no-relay --no-stun=false", ""),
            ("--stun-listen [::]:3478", ""),
            ("--turn turn:a.example", ""),
        ] {
            let stun = Stun::choose(&given(line, variable));
            let expected = "--stun=stun:stun.cloudflare.com:3478";
            assert_eq!(stun.server_argument().as_deref(), Some(expected), "{variable} {line}");
            assert!(stun.notice().contains(CLOUDFLARE));
        }
    }

    #[test]
    fn cloudflare_is_not_asked_if_the_user_has_chosen_otherwise() {
        for (line, variable, expected) in [
            ("--stun stun:a.example", "", Stun::Chosen),
            ("--no-stun --STUN=stun:a.example", "", Stun::Chosen),
            ("", "SEESAW_STUN=stun:a.example,stun:b.example", Stun::Chosen),
            ("--relay-only", "", Stun::Unwanted),
            ("--relay_only=1", "SEESAW_STUN=stun:a.example", Stun::Unwanted),
            ("", "SEESAW_RELAY_ONLY=yes", Stun::Unwanted),
            ("--no-stun", "", Stun::Unwanted),
            ("", "SEESAW_NO_STUN=1", Stun::Unwanted),
        ] {
            let stun = Stun::choose(&given(line, variable));
            assert_eq!(stun, expected, "{variable} {line}");
            assert_eq!(stun.server_argument(), None);
            assert!(!stun.notice().contains("Cloudflare"));
        }
    }
}

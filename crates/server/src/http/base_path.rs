//! The path below which the server answers, such as `/games/` behind a proxy that other services
//! share.

use std::str::FromStr;

use axum::Router;
use axum::http::{StatusCode, Uri};
use axum::response::Redirect;
use axum::routing::{MethodRouter, get};

/// A path that begins and ends with a slash. The default is the root, `/`. Parsed from text such as
/// `/games`; the slashes may be missing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BasePath(String);

/// The error of parsing a [`BasePath`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "a path may hold ASCII letters, digits and `-._~`, and single slashes between them, and can't be that of \
     a health check"
)]
pub struct BasePathError;

impl Default for BasePath {
    fn default() -> Self {
        Self("/".to_owned())
    }
}

impl FromStr for BasePath {
    type Err = BasePathError;

    fn from_str(text: &str) -> Result<Self, BasePathError> {
        let inner = text.strip_prefix('/').unwrap_or(text);
        let inner = inner.strip_suffix('/').unwrap_or(inner);
        if inner.is_empty() {
            return Ok(Self::default());
        }
        let is_segment = |segment: &str| {
            let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte);
            !segment.is_empty()
                && segment.bytes().all(allowed)
                && segment.bytes().any(|byte| byte != b'.')
        };
        if !inner.split('/').all(is_segment) || ["healthz", "readyz"].contains(&inner) {
            return Err(BasePathError);
        }
        Ok(Self(format!("/{inner}/")))
    }
}

impl BasePath {
    /// The path, with a slash at both ends.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Nests `routes` under this path. The path without its trailing slash redirects to the path with it, because the
    /// page uses relative URLs for its files. Requests for other paths go to `outside`, and get a 404 if `outside` does
    /// not handle their method.
    pub(crate) fn mount(&self, routes: Router, outside: MethodRouter) -> Router {
        let Some(bare) = self.0.strip_suffix('/').filter(|bare| !bare.is_empty()) else {
            return routes;
        };
        let with_slash = self.0.clone();
        let redirect = async move |uri: Uri| {
            let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
            Redirect::permanent(&format!("{with_slash}{query}"))
        };
        Router::new()
            .route(bare, get(redirect).merge(outside.clone()))
            .nest_service(&self.0, routes)
            .fallback_service(outside.fallback(StatusCode::NOT_FOUND))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slashes_at_the_ends_may_be_missing() {
        for text in ["games", "/games", "games/", "/games/"] {
            assert_eq!(text.parse(), Ok(BasePath("/games/".into())), "{text}");
        }
        for text in ["", "/"] {
            assert_eq!(text.parse(), Ok(BasePath::default()), "{text}");
        }
        assert_eq!("/a/b-1.x".parse(), Ok(BasePath("/a/b-1.x/".into())));
        for text in ["/a//b", "/a/../b", "/a b", "/{a}", "/a?b", "/ä", "/healthz", "readyz/"] {
            assert_eq!(text.parse::<BasePath>(), Err(BasePathError), "{text}");
        }
    }
}

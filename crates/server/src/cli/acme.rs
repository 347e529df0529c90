//! The options of a public server that obtains its own certificate.

use std::env;
use std::path::PathBuf;

use axum::http::Uri;
use clap::Args;
use etcetera::base_strategy::{BaseStrategy, choose_base_strategy};
use instant_acme::LetsEncrypt;

use crate::acme::{AcmeConfig, Domain};

/// A public server.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Public server")]
pub(super) struct AcmeOptions {
    /// Serve https://NAME on port 443 with a certificate that is obtained and renewed by ACME, and redirect
    /// port 80; this accepts the authority's terms of service
    #[arg(long, value_name = "NAME", env = "SEESAW_DOMAIN",
          conflicts_with_all = ["tls_cert", "tls_key", "self_signed"])]
    domain: Option<Domain>,

    /// The folder that keeps the certificate of `--domain` [default: systemd's `StateDirectory`, or
    /// `seesaw` in the user's data folder]
    #[arg(long, value_name = "DIR", env = "SEESAW_STATE")]
    state: Option<PathBuf>,

    /// The port on which `--domain` serves plain HTTP; the authority connects to port 80
    #[arg(long, value_name = "PORT", default_value_t = 80, env = "SEESAW_HTTP_PORT")]
    http_port: u16,

    /// The directory of the authority; `staging` is that of Let's Encrypt for trials
    #[arg(long, value_name = "URL", default_value = LetsEncrypt::Production.url(),
          value_parser = directory, env = "SEESAW_ACME_DIRECTORY")]
    acme_directory: Uri,

    /// The certificates, in PEM, by which a private authority's directory is trusted
    #[arg(long, value_name = "FILE", env = "SEESAW_ACME_ROOTS")]
    acme_roots: Option<PathBuf>,

    /// An address to which the authority may write
    #[arg(long, value_name = "ADDRESS", value_parser = email, env = "SEESAW_ACME_EMAIL")]
    acme_email: Option<String>,
}

impl AcmeOptions {
    pub(super) fn config(&self) -> Option<AcmeConfig> {
        Some(AcmeConfig {
            domain: self.domain.clone()?,
            directory: self.acme_directory.clone(),
            roots: self.acme_roots.clone(),
            email: self.acme_email.clone(),
            state: self.state.clone().unwrap_or_else(default_state),
            http_port: self.http_port,
        })
    }
}

/// systemd's state directory, or else `seesaw` in the user's data folder or, without a home, in the working directory.
fn default_state() -> PathBuf {
    let of_unit = env::var_os("STATE_DIRECTORY").and_then(|list| env::split_paths(&list).next());
    let of_user = || choose_base_strategy().map(|user| user.data_dir()).unwrap_or_default();
    of_unit.unwrap_or_else(|| of_user().join("seesaw"))
}

fn directory(text: &str) -> Result<Uri, &'static str> {
    let text = if text == "staging" { LetsEncrypt::Staging.url() } else { text };
    let url = text.parse().ok().filter(|url: &Uri| url.scheme_str() == Some("https"));
    url.ok_or("it must be an address that begins with https://")
}

fn email(text: &str) -> Result<String, &'static str> {
    let address = text.strip_prefix("mailto:").unwrap_or(text);
    if !address.contains('@') {
        return Err("it has no @");
    }
    Ok(address.to_owned())
}

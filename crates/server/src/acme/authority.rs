//! Orders a certificate from the authority. `instant-acme` speaks the protocol.

use std::path::Path;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use axum::body::Bytes;
use axum::http::header::RETRY_AFTER;
use axum::http::{Request, StatusCode};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, Error, HttpClient,
    Identifier, Key, NewOrder, Order, OrderStatus, RetryPolicy,
};
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::PrivatePkcs8KeyDer;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

use super::plain_http::Challenges;
use super::schedule;
use super::{AcmeConfig, AcmeError};
use crate::tls::pem_file;

/// How the state of an order is polled. An authority usually validates and issues within seconds.
const POLLING: RetryPolicy = RetryPolicy::new().timeout(Duration::from_secs(120));

/// The status and `Retry-After` header of a response. On failure `instant-acme` reports only the body.
#[derive(Clone, Copy, Debug)]
pub(super) struct ResponseHead {
    pub(super) status: StatusCode,
    pub(super) retry_after: Option<Duration>,
}

/// The authority, and our account there.
pub(super) struct Authority {
    config: AcmeConfig,
    https: Https,
    account_key: PrivatePkcs8KeyDer<'static>,
    challenges: Arc<Challenges>,
}

impl Authority {
    pub(super) fn new(
        config: &AcmeConfig,
        account_key: PrivatePkcs8KeyDer<'static>,
        challenges: Arc<Challenges>,
    ) -> Result<Self, AcmeError> {
        let https = Https::new(roots(config.roots.as_deref())?)?;
        Ok(Self { config: config.clone(), https, account_key, challenges })
    }

    pub(super) const fn config(&self) -> &AcmeConfig {
        &self.config
    }

    /// The response to the latest request; `None` if there was none.
    pub(super) fn last_response(&self) -> Option<ResponseHead> {
        *self.https.last.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A new key and its certificate, in PEM.
    pub(super) async fn order(&self) -> Result<String, Error> {
        let name = [Identifier::Dns(self.config.domain.to_string())];
        let mut order = self.account().await?.new_order(&NewOrder::new(&name)).await?;
        self.take_challenges(&mut order).await?;
        if order.poll_ready(&POLLING).await? != OrderStatus::Ready {
            return Err(reason_for_refusal(&mut order).await);
        }
        let key = order.finalize().await?;
        Ok(key + &order.poll_certificate(&POLLING).await?)
    }

    /// Fetches the account for our key. The authority creates the account if it does not exist.
    async fn account(&self) -> Result<Account, Error> {
        let key = Key::from_pkcs8_der(self.account_key.clone_key())?;
        let key = (key, self.account_key.clone_key().into());
        let builder = Account::builder_with_http(Box::new(self.https.clone()));
        let (account, _) = builder.create_from_key(key, self.config.directory.to_string()).await?;
        if let Some(email) = &self.config.email {
            account.update_contacts(&[&format!("mailto:{email}")]).await?;
        }
        Ok(account)
    }

    /// Publishes the answer to each pending challenge and asks the authority to fetch it. An authorization that the
    /// authority has validated before is skipped.
    async fn take_challenges(&self, order: &mut Order) -> Result<(), Error> {
        let mut authorizations = order.authorizations();
        while let Some(mut authorization) = authorizations.next().await.transpose()? {
            if authorization.status == AuthorizationStatus::Pending {
                let challenge = authorization.challenge(ChallengeType::Http01);
                let mut challenge = challenge.ok_or(Error::Unsupported("the challenge http-01"))?;
                self.challenges.expect(&challenge.token, challenge.key_authorization().as_str());
                challenge.set_ready().await?;
            }
        }
        Ok(())
    }
}

/// The error that the authority reports for the order's failed challenge.
async fn reason_for_refusal(order: &mut Order) -> Error {
    let mut authorizations = order.authorizations();
    while let Some(Ok(mut authorization)) = authorizations.next().await {
        let Ok(state) = authorization.refresh().await else { break };
        if let Some(problem) = state.challenges.iter().find_map(|it| it.error.clone()) {
            return problem.into();
        }
    }
    Error::Str("a reason why the order is invalid")
}

/// The root certificates in `file`, or else Mozilla's, which are compiled in because a container has no others.
fn roots(file: Option<&Path>) -> Result<RootCertStore, AcmeError> {
    let Some(path) = file else {
        return Ok(RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() });
    };
    let mut roots = RootCertStore::empty();
    for root in pem_file::certificates(path).map_err(AcmeError::Roots)? {
        roots.add(root)?;
    }
    Ok(roots)
}

/// A client for HTTP/1.1 over TLS. The client of `instant-acme` would add HTTP/2 to the binary.
#[derive(Clone)]
struct Https {
    client: Client<HttpsConnector<HttpConnector>, BodyWrapper<Bytes>>,
    last: Arc<Mutex<Option<ResponseHead>>>,
}

impl Https {
    fn new(roots: RootCertStore) -> Result<Self, AcmeError> {
        let tls = ClientConfig::builder_with_provider(ring::default_provider().into())
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth();
        let connector = HttpsConnectorBuilder::new().with_tls_config(tls).https_only();
        // Orders are months apart, so no connection is kept.
        let mut client = Client::builder(TokioExecutor::new());
        let client = client.pool_max_idle_per_host(0).build(connector.enable_http1().build());
        Ok(Self { client, last: Arc::default() })
    }
}

impl HttpClient for Https {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let response = self.client.request(request);
        let last = Arc::clone(&self.last);
        let record = move |head| *last.lock().unwrap_or_else(PoisonError::into_inner) = head;
        record(None);
        Box::pin(async move {
            let response = response.await.map_err(|error| Error::Other(error.into()))?;
            let told = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
            let retry_after = told.and_then(|text| schedule::retry_after(text, SystemTime::now()));
            record(Some(ResponseHead { status: response.status(), retry_after }));
            Ok(response.into())
        })
    }
}

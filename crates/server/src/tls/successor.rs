//! Judges whether a certificate from the operator's files may replace the one that is served.
//!
//! The server does not know which authorities its clients trust, so it compares the two certificates.

use std::time::SystemTime;

use httpdate::fmt_http_date;
use x509_cert::Certificate;
use x509_cert::der::Decode;
use x509_cert::ext::pkix::SubjectAltName;
use x509_cert::ext::pkix::name::GeneralName;

use super::validity::validity;

/// Why clients that accept the served certificate would refuse a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unfit {
    /// Its period has ended.
    #[error("it expired on {}", fmt_http_date(*.0))]
    Expired(SystemTime),
    /// Its period has not begun.
    #[error("it is not valid until {}", fmt_http_date(*.0))]
    Early(SystemTime),
    /// It is for another host.
    #[error(
        "it has none of the names of the served certificate; if that is intended, restart the server"
    )]
    OtherNames,
    /// No authority has signed it.
    #[error(
        "it is self-signed, unlike the served certificate; if that is intended, restart the server"
    )]
    SelfSigned,
}

/// Fails if clients would refuse `new` although they accept `served`. Both are in DER.
pub(super) fn check(served: &[u8], new: &[u8], now: SystemTime) -> Result<(), Unfit> {
    if validity(served).is_ok_and(|period| !period.contains(&now)) {
        return Ok(());
    }
    // rustls serves some certificates that this stricter parser rejects. Those are not checked.
    match validity(new) {
        Ok(period) if now >= period.end => return Err(Unfit::Expired(period.end)),
        Ok(period) if now < period.start => return Err(Unfit::Early(period.start)),
        _ => {}
    }
    let (Ok(served), Ok(new)) = (Certificate::from_der(served), Certificate::from_der(new)) else {
        return Ok(());
    };
    if is_self_signed(&new) && !is_self_signed(&served) {
        return Err(Unfit::SelfSigned);
    }
    let served_names = names(&served);
    let new_names = names(&new);
    let is_kept = |old| new_names.iter().any(|new| overlap(old, new));
    if !served_names.is_empty() && !served_names.iter().any(is_kept) {
        return Err(Unfit::OtherNames);
    }
    Ok(())
}

fn is_self_signed(certificate: &Certificate) -> bool {
    let fields = certificate.tbs_certificate();
    fields.issuer() == fields.subject()
}

fn names(certificate: &Certificate) -> Vec<GeneralName> {
    match certificate.tbs_certificate().get_extension::<SubjectAltName>() {
        Ok(Some((_, SubjectAltName(names)))) => names,
        _ => Vec::new(),
    }
}

/// Whether some host has both names. A wildcard stands for one label.
fn overlap(one: &GeneralName, other: &GeneralName) -> bool {
    let (GeneralName::DnsName(one), GeneralName::DnsName(other)) = (one, other) else {
        return one == other;
    };
    let [(one_label, one_rest), (other_label, other_rest)] =
        [one.as_str(), other.as_str()].map(|name| name.split_once('.').unwrap_or((name, "")));
    one_rest.eq_ignore_ascii_case(other_rest)
        && (one_label.eq_ignore_ascii_case(other_label) || one_label == "*" || other_label == "*")
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, DnType, Issuer, KeyPair, date_time_ymd};

    use super::*;

    /// A certificate for `names` that is valid in these years.
    fn issue(names: &str, from: i32, until: i32, authority: Option<&str>) -> Vec<u8> {
        let names: Vec<_> = names.split(' ').map(str::to_owned).collect();
        let mut params = CertificateParams::new(names).unwrap();
        params.not_before = date_time_ymd(from, 1, 1);
        params.not_after = date_time_ymd(until, 1, 1);
        let key = KeyPair::generate().unwrap();
        let Some(authority) = authority else {
            return params.self_signed(&key).unwrap().der().to_vec();
        };
        let mut issuer = CertificateParams::default();
        issuer.distinguished_name.push(DnType::CommonName, authority);
        let issuer = Issuer::new(issuer, KeyPair::generate().unwrap());
        params.signed_by(&key, &issuer).unwrap().der().to_vec()
    }

    fn year(year: i32) -> SystemTime {
        date_time_ymd(year, 1, 1).into()
    }

    #[test]
    fn ordinary_renewals_pass() {
        let served = issue("games.a.example www.a.example 192.0.2.1", 2020, 2030, Some("R10"));
        for names in ["Games.a.example", "*.a.example", "b.example www.a.example", "192.0.2.1"] {
            let new = issue(names, 2024, 2026, Some("another authority"));
            assert_eq!(check(&served, &new, year(2025)), Ok(()), "{names}");
            assert_eq!(check(&new, &served, year(2025)), Ok(()), "{names}");
        }
    }

    #[test]
    fn what_clients_would_refuse_replaces_only_a_certificate_that_they_refuse_too() {
        let valid = issue("a.example", 2020, 2030, Some("R10"));
        let expired = issue("a.example", 2020, 2021, Some("R10"));
        for (new, cause) in [
            (expired.clone(), Unfit::Expired(year(2021))),
            (issue("a.example", 2026, 2030, Some("R10")), Unfit::Early(year(2026))),
            (issue("b.example *.a.example", 2020, 2030, Some("R10")), Unfit::OtherNames),
            (issue("a.example", 2020, 2030, None), Unfit::SelfSigned),
        ] {
            assert_eq!(check(&valid, &new, year(2025)), Err(cause));
            assert_eq!(check(&expired, &new, year(2025)), Ok(()), "{cause}");
        }
    }
}

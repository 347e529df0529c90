//! Content negotiation: in which encodings to look for a file, given a request's `Accept-Encoding`
//! header (RFC 9110 section 12.5.3).

/// A content coding that files are stored in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    Brotli,
    Gzip,
    Identity,
}

impl Encoding {
    /// The value of the `Content-Encoding` header.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Brotli => "br",
            Self::Gzip => "gzip",
            Self::Identity => "identity",
        }
    }

    /// The suffix that the stored file's name has in this encoding.
    pub(crate) const fn suffix(self) -> &'static str {
        match self {
            Self::Brotli => ".br",
            Self::Gzip => ".gz",
            Self::Identity => "",
        }
    }
}

/// The encodings to try for an `Accept-Encoding` header, the preferred first. The last is always
/// [`Encoding::Identity`]: a client that accepts none of them gets the plain file, as the RFC
/// recommends.
pub(crate) fn by_preference(accept: &str) -> Vec<Encoding> {
    // Encodings that the browser weights lower than the plain file are omitted.
    let plain = weight(accept, Encoding::Identity);
    // Of two encodings with equal weight, the one with the smaller files comes first.
    let mut encoded: Vec<_> = [Encoding::Brotli, Encoding::Gzip]
        .into_iter()
        .map(|encoding| (weight(accept, encoding), encoding))
        .filter(|(weight, _)| *weight > 0.0 && *weight >= plain)
        .collect();
    encoded.sort_by(|(one, _), (other, _)| other.total_cmp(one));
    encoded.into_iter().map(|(_, encoding)| encoding).chain([Encoding::Identity]).collect()
}

/// The weight that a header gives to an encoding, from 0 to 1; 0 if it does not mention the encoding, or
/// if the weight is malformed.
fn weight(accept: &str, encoding: Encoding) -> f32 {
    let named = |name: &str| {
        accept.split(',').find_map(|item| {
            let (coding, parameter) = item.split_once(';').unwrap_or((item, "q=1"));
            coding.trim().eq_ignore_ascii_case(name).then_some(parameter.trim())
        })
    };
    let parameter = named(encoding.name()).or_else(|| named("*"));
    let quality = parameter.and_then(|it| it.strip_prefix("q=").or_else(|| it.strip_prefix("Q=")));
    let quality = quality.and_then(|quality| quality.parse().ok());
    quality.filter(|quality| (0.0..=1.0).contains(quality)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::Encoding::{Brotli, Gzip, Identity};
    use super::*;

    #[test]
    fn the_preferred_encoding_comes_first() {
        let cases: [(&str, &[Encoding]); 14] = [
            ("", &[Identity]),
            ("gzip, deflate, br, zstd", &[Brotli, Gzip, Identity]),
            ("gzip", &[Gzip, Identity]),
            ("GZIP;q=1.0", &[Gzip, Identity]),
            ("br;q=0.5, gzip;q=0.8", &[Gzip, Brotli, Identity]),
            ("br;q=0.001,gzip;q=0", &[Brotli, Identity]),
            ("*", &[Brotli, Gzip, Identity]),
            ("br;q=0, *", &[Gzip, Identity]),
            ("identity, *;q=0", &[Identity]),
            ("*;q=0", &[Identity]),
            ("identity;q=0, gzip", &[Gzip, Identity]),
            ("identity, br;q=0.5", &[Identity]),
            ("br;q=2, gzip;q=x, *;q=-1", &[Identity]),
            ("brotli, x-gzip, ;q=1, ,", &[Identity]),
        ];
        for (accept, expected) in cases {
            assert_eq!(by_preference(accept), expected, "{accept:?}");
        }
    }
}

//! A player's key pair of Ed25519 (RFC 8032), which lives as long as the process.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use seesaw_proof::key::{self, Check, PublicKey};
use seesaw_room::{Command, Input};

/// A key pair.
pub(crate) struct KeyPair(SigningKey);

impl KeyPair {
    /// The key pair with this private key of 32 random bytes.
    pub(crate) fn new(private: [u8; 32]) -> Self {
        Self(SigningKey::from_bytes(&private))
    }

    pub(crate) fn public(&self) -> PublicKey {
        PublicKey::from(self.0.verifying_key().to_bytes())
    }

    /// The answer to a command about signatures; `None` if the command is about something else.
    pub(crate) fn answer(&self, command: &Command) -> Option<Input> {
        match command {
            Command::Sign { statement } => {
                let signature = self.0.sign(statement.as_bytes()).to_bytes();
                let signature = key::Signature::from(signature);
                Some(Input::Signed { statement: *statement, signature })
            }
            Command::Verify { link, checks } => {
                Some(Input::Verified { link: *link, are_valid: checks.iter().all(is_valid) })
            }
            _ => None,
        }
    }
}

fn is_valid(check: &Check) -> bool {
    let key = check.key.as_bytes().try_into().ok();
    let key = key.and_then(|key| VerifyingKey::from_bytes(key).ok());
    let signature = Signature::from_slice(check.signature.as_bytes()).ok();
    key.zip(signature).is_some_and(|(key, signature)| {
        key.verify_strict(check.statement.as_bytes(), &signature).is_ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use seesaw_proof::hash::Purpose;
    use seesaw_proof::key::Statement;
    use seesaw_room::LinkId;

    #[test]
    fn a_signature_is_valid_for_its_own_statement_and_key_only() {
        let [ana, ben] = [1, 2].map(|byte| KeyPair::new([byte; 32]));
        let [said, other] = [b"said", b"else"].map(|text| Statement::new(Purpose::Ideal, &[text]));
        let Some(Input::Signed { signature, .. }) = ana.answer(&Command::Sign { statement: said })
        else {
            panic!("a command to sign is answered with the signature");
        };
        for (key, statement, expected) in
            [(ana.public(), said, true), (ana.public(), other, false), (ben.public(), said, false)]
        {
            let link = LinkId(1);
            let checks = vec![Check { key, statement, signature }];
            let answer = ben.answer(&Command::Verify { link, checks });
            assert_eq!(answer, Some(Input::Verified { link, are_valid: expected }));
        }
    }
}

//! The encodings that fit later features into bytes which every peer of protocol 14 accepts. No other module knows
//! them.
//!
//! The first peers close a link on any message that they can't decode. So marks in a hello's nonce show the earliest
//! features, flags in the number of rounds choose the rules, and [`Message::SealHash`] carries several notices. One of
//! those announces features, so that further notices can travel [in the open](crate::wire).

use alloc::vec::Vec;

use crate::commitment::SealHash;
use crate::delta::Delta;
use crate::encoding::plain_bytes;
use crate::extension::{Feature, Features, Notice};
use crate::peer::{Hello, Message, Nonce, Revision};
use crate::settings::{Fields, Settings, SettingsError};
use crate::stage::RoundId;

/// The suffix by which a peer's nonce shows that it knows the Party rules. A new field would make the hello unreadable
/// to older peers; TLS 1.3 marks its random bytes for the same reason (RFC 8446 section 4.1.3). The handshake's proofs
/// cover the mark. An older peer's nonce ends in it by chance with a probability of 2⁻³².
const PARTY_MARK: [u8; 4] = *b"prty";

/// The bytes before [`PARTY_MARK`] in the nonce of a peer of [`Revision::Crowds`]. Nine random bytes remain.
const CROWDS_MARK: [u8; 3] = *b"crw";

/// The flag for the Party rules, encoded in the number of rounds. Classic settings thus keep the encoding that every
/// peer of protocol 14 reads, and a peer that does not know Party can't mistake a Party match for a classic one.
const PARTY: u8 = 0x80;

/// The flag for [graded shares](Settings::graded), encoded in the number of rounds.
const GRADED: u8 = 0x40;

/// The round number of an announcement, whose match number is that of a feature. No match has such a round, so a peer
/// that knows no announcements ignores it.
const ANNOUNCEMENT: u8 = u8::MAX;

impl Hello {
    /// The features that the hello implies. Its sender may [announce](Notice::Understands) more.
    #[must_use]
    pub fn features(&self) -> Features {
        let party = Features::default().with(Feature::Party);
        match self.revision() {
            Revision::Classic => Features::default(),
            Revision::Party => party,
            Revision::Crowds => party.with(Feature::GradedShares).with(Feature::FinalScores),
        }
    }

    /// The nonce of a peer of [`Revision::Crowds`]. It keeps the first nine of these bytes.
    #[must_use]
    pub fn latest_nonce(mut random: [u8; 16]) -> Nonce {
        random[9..12].copy_from_slice(&CROWDS_MARK);
        Self::marked_nonce(random)
    }

    /// The sender's revision, as its nonce shows it.
    #[must_use]
    pub fn revision(&self) -> Revision {
        match self.nonce.strip_suffix(&PARTY_MARK) {
            Some(rest) if rest.ends_with(&CROWDS_MARK) => Revision::Crowds,
            Some(_) => Revision::Party,
            None => Revision::Classic,
        }
    }

    /// The nonce of a peer that knows the Party rules. It keeps the first twelve of these bytes.
    #[must_use]
    pub fn marked_nonce(mut random: [u8; 16]) -> Nonce {
        random[16 - PARTY_MARK.len()..].copy_from_slice(&PARTY_MARK);
        Nonce::new(random)
    }

    /// Whether the sender can read and play a match with the [Party rules](crate::settings::Settings::party).
    #[must_use]
    pub fn knows_party(&self) -> bool {
        self.revision() >= Revision::Party
    }
}

impl Features {
    /// The part of a delta that a peer with these features can decode. A peer without the Party rules would treat a
    /// Party stage as misconduct. A peer without graded shares gets the stage ungraded, and that form wins every merge.
    #[must_use]
    pub fn readable(self, mut delta: Delta) -> Delta {
        let is_party = delta.stage.as_ref().is_some_and(|record| record.settings.party());
        if is_party && !self.contains(Feature::Party) {
            delta.stage = None;
        }
        if let Some(record) = &mut delta.stage
            && !self.contains(Feature::GradedShares)
        {
            record.settings = record.settings.with_graded(false);
        }
        delta
    }
}

impl TryFrom<Fields> for Settings {
    type Error = SettingsError;

    fn try_from(fields: Fields) -> Result<Self, SettingsError> {
        let (rounds, round_secs, pause_secs, teams, twist) = fields;
        let settings = Self::new(rounds & !(PARTY | GRADED), round_secs)?
            .with_pause_secs(pause_secs)
            .with_teams(teams)
            .with_twist(twist)
            .with_party(rounds & PARTY != 0)
            .with_graded(rounds & GRADED != 0);
        // The setters correct whatever is out of bounds.
        if Fields::from(settings) == fields { Ok(settings) } else { Err(SettingsError) }
    }
}

impl From<Settings> for Fields {
    fn from(settings: Settings) -> Self {
        let flag = |is_set, flag| if is_set { flag } else { 0 };
        let rounds =
            settings.rounds() | flag(settings.party(), PARTY) | flag(settings.graded(), GRADED);
        (rounds, settings.round_secs(), settings.pause_secs(), settings.teams(), settings.twist())
    }
}

/// The bytes of a notice that travels as a [`Message::SealHash`].
pub(crate) fn carrier(round: RoundId, hash: Option<SealHash>) -> Vec<u8> {
    plain_bytes(&Message::SealHash { round, hash })
}

/// The bytes of [`Notice::Understands`].
pub(crate) fn announcement(feature: Feature) -> Vec<u8> {
    carrier(announcing(feature), None)
}

/// The notices in a [`Message::SealHash`].
///
/// The two notices of a host look alike, so both are returned. The wrong one does no harm: no count has the hash of any
/// scores, and a host that declares scores has asked for the reveal before.
pub(crate) fn notices(round: RoundId, hash: Option<SealHash>, is_from_host: bool) -> Vec<Notice> {
    if round.round_no == ANNOUNCEMENT {
        let known = Feature::READ.iter().copied().filter(|&it| announcing(it) == round);
        known.map(Notice::Understands).collect()
    } else if is_from_host {
        let scores = hash.map(|hash| Notice::FinalScores { round, hash });
        scores.into_iter().chain([Notice::Reveal { round, hash }]).collect()
    } else {
        Vec::from([Notice::CountClosed { round, hash }])
    }
}

const fn announcing(feature: Feature) -> RoundId {
    RoundId { match_no: feature as u16, round_no: ANNOUNCEMENT }
}

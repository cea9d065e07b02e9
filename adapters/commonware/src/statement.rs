//! The engine's three votes and three certificates in one form, which is easy to label and to change.

use crate::chain::{Block, GENESIS, Hash};
use crate::network::{Channel, Envelope, RESOLVER_HEADER};
use crate::signatures::{Share, Signatures, attestation_of, share_of};
use bft::Message;
use commonware_codec::{Decode, DecodeExt, DecodeRangeExt, Encode};
use commonware_consensus::simplex::types::{
    self, Finalization, Finalize, Notarization, Notarize, Nullification, Nullify, Proposal, Subject,
};
use commonware_consensus::types::View;
use commonware_cryptography::sha256::Digest;
use commonware_runtime::IoBuf;
use serde::{Deserialize, Serialize};

type Vote = types::Vote<Signatures, Digest>;
type Certificate = types::Certificate<Signatures, Digest>;

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub enum Phase {
    Notarize,
    Nullify,
    Finalize,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Proof {
    Vote(Share),
    Certificate(Vec<Share>),
}

#[derive(Clone)]
pub struct Statement {
    pub phase: Phase,
    /// In the phase `Nullify`, only its round counts.
    pub proposal: Proposal<Digest>,
    pub proof: Proof,
    /// The block that travels with it.
    pub block: Option<Block>,
}

impl Statement {
    pub fn decode(channel: Channel, bytes: &[u8]) -> Option<Self> {
        let bytes = IoBuf::from(bytes.to_vec());
        let nothing = |round| Proposal::new(round, View::zero(), GENESIS.digest());
        let (phase, proposal, proof) = match channel {
            Channel::Votes => {
                let (phase, proposal, attestation) = match Vote::decode(bytes).ok()? {
                    Vote::Notarize(v) => (Phase::Notarize, v.proposal, v.attestation),
                    Vote::Nullify(v) => (Phase::Nullify, nothing(v.round), v.attestation),
                    Vote::Finalize(v) => (Phase::Finalize, v.proposal, v.attestation),
                };
                (phase, proposal, Proof::Vote(share_of(&attestation)))
            }
            Channel::Certificates => {
                let certificate = Certificate::decode_cfg(bytes, &((..).into(), ((), ()))).ok()?;
                let (phase, proposal, shares) = match certificate {
                    Certificate::Notarization(c) => (Phase::Notarize, c.proposal, c.certificate),
                    Certificate::Nullification(c) => {
                        (Phase::Nullify, nothing(c.round), c.certificate)
                    }
                    Certificate::Finalization(c) => (Phase::Finalize, c.proposal, c.certificate),
                };
                (phase, proposal, Proof::Certificate(shares))
            }
            Channel::Resolver => return None,
        };
        Some(Self {
            phase,
            proposal,
            proof,
            block: None,
        })
    }

    /// Also finds the certificate in a response of the resolver.
    pub fn within(envelope: &Envelope) -> Option<Self> {
        if envelope.channel != Channel::Resolver {
            return Self::decode(envelope.channel, &envelope.bytes);
        }
        let body = IoBuf::from(envelope.bytes.get(RESOLVER_HEADER..)?.to_vec());
        let certificate = Vec::<u8>::decode_range(body, ..).ok()?;
        Self::decode(Channel::Certificates, &certificate)
    }

    /// The statement as a response of the resolver.
    pub fn response(&self, header: &[u8], (height, round): (u64, u64)) -> Message {
        let mut envelope = self.envelope();
        envelope.bytes = [header, &envelope.bytes.encode()].concat();
        envelope.channel = Channel::Resolver;
        Message {
            kind: "fetched".into(),
            height,
            round,
            vote: None,
            data: envelope.encode(),
        }
    }

    pub fn envelope(&self) -> Envelope {
        let (round, proposal) = (self.proposal.round, self.proposal.clone());
        let (channel, bytes) = match self.proof.clone() {
            Proof::Vote(share) => {
                let attestation = attestation_of(share);
                let vote = match self.phase {
                    Phase::Notarize => Vote::Notarize(Notarize {
                        proposal,
                        attestation,
                    }),
                    Phase::Nullify => Vote::Nullify(Nullify { round, attestation }),
                    Phase::Finalize => Vote::Finalize(Finalize {
                        proposal,
                        attestation,
                    }),
                };
                (Channel::Votes, vote.encode())
            }
            Proof::Certificate(certificate) => {
                let certificate = match self.phase {
                    Phase::Notarize => Certificate::Notarization(Notarization {
                        proposal,
                        certificate,
                    }),
                    Phase::Nullify => {
                        Certificate::Nullification(Nullification { round, certificate })
                    }
                    Phase::Finalize => Certificate::Finalization(Finalization {
                        proposal,
                        certificate,
                    }),
                };
                (Channel::Certificates, certificate.encode())
            }
        };
        Envelope {
            channel,
            bytes: bytes.to_vec(),
            block: self.block.clone(),
        }
    }

    pub fn view(&self) -> View {
        self.proposal.round.view()
    }

    pub fn hash(&self) -> Hash {
        Hash::of(self.proposal.payload)
    }

    pub fn is_vote(&self) -> bool {
        matches!(self.proof, Proof::Vote(_))
    }

    /// What its signatures must cover.
    pub fn subject(&self) -> Subject<'_, Digest> {
        let (round, proposal) = (self.proposal.round, &self.proposal);
        match self.phase {
            Phase::Notarize => Subject::Notarize { proposal },
            Phase::Nullify => Subject::Nullify { round },
            Phase::Finalize => Subject::Finalize { proposal },
        }
    }

    /// Tells bft what it is about.
    pub fn message(&self) -> Message {
        let kind = match (self.phase, self.is_vote()) {
            (Phase::Notarize, true) => "notarize",
            (Phase::Nullify, true) => "nullify",
            (Phase::Finalize, true) => "finalize",
            (Phase::Notarize, false) => "notarization",
            (Phase::Nullify, false) => "nullification",
            (Phase::Finalize, false) => "finalization",
        };
        let vote = self.is_vote().then(|| match self.phase {
            Phase::Nullify => "nil".into(),
            _ => self.hash().text(),
        });
        let (height, round) = crate::place(self.view());
        Message {
            kind: kind.into(),
            height,
            round,
            vote,
            data: self.envelope().encode(),
        }
    }
}

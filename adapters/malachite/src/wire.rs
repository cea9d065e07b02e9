//! Malachite's inputs in a form for the network and the write-ahead log.

use crate::certificate::Certificate;
use crate::context::{Address, Chain, Proposal, Vote};
use bft::{Message, Node};
use consensus::{Input, LivenessMsg, ProposedValue, SignedConsensusMsg};
use serde::{Deserialize, Serialize};
use types::{
    NilOrVal, PolkaCertificate, PolkaSignature, RoundCertificate, RoundCertificateType,
    SignedMessage, Timeout, Validity, Value, ValueOrigin, VoteType,
};

/// What replicas send. The numbers are signatures.
#[derive(Clone, Serialize, Deserialize)]
pub enum Packet {
    Proposal(Proposal, u64),
    Vote(Vote, u64),
    Polka(String, Certificate),
    Round(RoundCertificateType, Certificate),
}

/// What the write-ahead log holds.
#[derive(Serialize, Deserialize)]
pub enum Entry {
    Packet(Packet),
    /// The application has built or received the block of this proposal.
    Block(Proposal),
    Timeout(Timeout),
}

impl Packet {
    pub fn unpack(message: &Message) -> Option<Self> {
        bft::decode(&message.data)
    }

    /// Signs a packet that bft has changed. In a certificate, only the liar's own votes are signed again.
    pub fn resign(&mut self, node: &Node) {
        let liar = Address(node.id);
        match self {
            Self::Proposal(proposal, signature) => {
                proposal.author = liar;
                *signature = node.sign(&bft::encode(proposal));
            }
            Self::Vote(vote, signature) => {
                vote.author = liar;
                *signature = node.sign(&bft::encode(vote));
            }
            Self::Polka(_, certificate) | Self::Round(_, certificate) => {
                for (vote, signature) in &mut certificate.votes {
                    if vote.author == liar {
                        *signature = node.sign(&bft::encode(vote));
                    }
                }
            }
        }
    }

    /// Tells bft what the packet is about.
    pub fn message(&self, sender: &Node) -> Message {
        let (kind, height, round, vote) = match self {
            Self::Proposal(proposal, _) => {
                // In late rounds, replicas pass on the proposals of others.
                let vote = (proposal.author.0 == sender.id).then(|| proposal.block.id());
                ("proposal", proposal.height, proposal.round, vote)
            }
            Self::Vote(vote, _) => {
                let kind = match vote.kind {
                    VoteType::Prevote => "prevote",
                    VoteType::Precommit => "precommit",
                };
                let value = match &vote.value {
                    NilOrVal::Nil => "nil",
                    NilOrVal::Val(id) => id,
                };
                (kind, vote.height, vote.round, Some(value.into()))
            }
            Self::Polka(_, votes) => ("polka-certificate", votes.height, votes.round, None),
            Self::Round(_, votes) => ("round-certificate", votes.height, votes.round, None),
        };
        Message {
            kind: kind.into(),
            height: height.0,
            round: round.as_u32().unwrap_or(0).into(),
            vote,
            data: bft::encode(self),
        }
    }

    pub fn into_input(self) -> Input<Chain> {
        match self {
            Self::Proposal(proposal, signature) => {
                Input::Proposal(SignedMessage::new(proposal, signature))
            }
            Self::Vote(vote, signature) => Input::Vote(SignedMessage::new(vote, signature)),
            // `PolkaCertificate::new` would drop the votes that don't fit.
            Self::Polka(
                value_id,
                Certificate {
                    height,
                    round,
                    votes,
                },
            ) => Input::PolkaCertificate(PolkaCertificate {
                height,
                round,
                value_id,
                polka_signatures: votes
                    .into_iter()
                    .map(|(vote, signature)| PolkaSignature::new(vote.author, signature))
                    .collect(),
            }),
            Self::Round(kind, votes) => Input::RoundCertificate(RoundCertificate::new_from_votes(
                votes.height,
                votes.round,
                kind,
                votes.signed_votes(),
            )),
        }
    }
}

/// Among the fields that bft changes, a round is a plain number, as in Malachite's protobuf messages, so a liar can't
/// make it nil. In JSON, which is human-readable, a round keeps the encoding on which transcripts' checksums depend.
pub mod round {
    use serde::{Deserialize, Deserializer};
    use types::Round;

    pub use super::round_or_nil::serialize;

    pub fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Round, D::Error> {
        if from.is_human_readable() {
            return Round::deserialize(from);
        }
        u32::deserialize(from).map(Round::new)
    }
}

/// Among those fields, nil is -1, as in the Tendermint paper, so that bft can change it like any other number.
pub mod round_or_nil {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};
    use types::Round;

    pub fn serialize<S: Serializer>(round: &Round, to: S) -> Result<S::Ok, S::Error> {
        if to.is_human_readable() {
            return round.serialize(to);
        }
        to.serialize_i64(round.as_i64())
    }

    pub fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Round, D::Error> {
        if from.is_human_readable() {
            return Round::deserialize(from);
        }
        Ok(u32::try_from(i64::deserialize(from)?).map_or(Round::Nil, Round::new))
    }
}

impl Entry {
    pub fn into_input(self) -> Input<Chain> {
        match self {
            Self::Packet(packet) => packet.into_input(),
            Self::Timeout(timeout) => Input::TimeoutElapsed(timeout),
            Self::Block(proposal) => {
                let value = ProposedValue {
                    height: proposal.height,
                    round: proposal.round,
                    valid_round: proposal.pol_round,
                    proposer: proposal.author,
                    validity: Validity::from_bool(proposal.block.height == proposal.height),
                    value: proposal.block,
                };
                Input::ProposedValue(value, ValueOrigin::Consensus)
            }
        }
    }
}

impl From<ProposedValue<Chain>> for Entry {
    fn from(value: ProposedValue<Chain>) -> Self {
        Self::Block(Proposal {
            height: value.height,
            round: value.round,
            block: value.value,
            pol_round: value.valid_round,
            author: value.proposer,
        })
    }
}

impl From<SignedConsensusMsg<Chain>> for Packet {
    fn from(message: SignedConsensusMsg<Chain>) -> Self {
        match message {
            SignedConsensusMsg::Proposal(it) => Self::Proposal(it.message, it.signature),
            SignedConsensusMsg::Vote(it) => Self::Vote(it.message, it.signature),
        }
    }
}

impl From<LivenessMsg<Chain>> for Packet {
    fn from(message: LivenessMsg<Chain>) -> Self {
        match message {
            LivenessMsg::Vote(it) => Self::Vote(it.message, it.signature),
            LivenessMsg::PolkaCertificate(it) => Self::Polka(it.value_id.clone(), (&it).into()),
            LivenessMsg::SkipRoundCertificate(it) => {
                Self::Round(it.cert_type.clone(), (&it).into())
            }
        }
    }
}

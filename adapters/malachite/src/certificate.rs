//! Malachite's three kinds of certificate in one form. The core leaves it to its host to check them.

use crate::context::{Chain, Height, Vote};
use bft::Node;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use types::{
    CertificateError, CommitCertificate, Context, NilOrVal, PolkaCertificate, Round,
    RoundCertificate, SignedMessage, SignedVote, ThresholdParam,
};

#[derive(Clone, Serialize, Deserialize)]
pub struct Certificate {
    pub height: Height,
    #[serde(with = "crate::wire::round")]
    pub round: Round,
    /// Each with its signature.
    pub votes: Vec<(Vote, u64)>,
}

impl Certificate {
    pub fn signed_votes(&self) -> Vec<SignedVote<Chain>> {
        let signed = |(vote, signature)| SignedMessage::new(vote, signature);
        self.votes.iter().cloned().map(signed).collect()
    }

    pub fn verify(
        &self,
        node: &Node,
        threshold: ThresholdParam,
    ) -> Result<(), CertificateError<Chain>> {
        let mut signers = BTreeSet::new();
        for (vote, signature) in &self.votes {
            if !node.verify(vote.author.0, &bft::encode(vote), *signature) {
                return Err(CertificateError::UnknownValidator(vote.author));
            }
            if !signers.insert(vote.author) {
                return Err(CertificateError::DuplicateVote(vote.author));
            }
        }
        let signed = signers.iter().map(|signer| node.stakes[signer.0]).sum();
        let total = node.stakes.iter().sum();
        if threshold.is_met(signed, total) {
            return Ok(());
        }
        Err(CertificateError::NotEnoughVotingPower {
            signed,
            total,
            expected: threshold.min_expected(total),
        })
    }
}

impl From<&PolkaCertificate<Chain>> for Certificate {
    fn from(polka: &PolkaCertificate<Chain>) -> Self {
        let (height, round) = (polka.height, polka.round);
        let votes = polka.polka_signatures.iter().map(|each| {
            let value = NilOrVal::Val(polka.value_id.clone());
            let vote = Chain.new_prevote(height, round, value, each.address);
            (vote, each.signature)
        });
        Self {
            height,
            round,
            votes: votes.collect(),
        }
    }
}

impl From<&CommitCertificate<Chain>> for Certificate {
    fn from(commit: &CommitCertificate<Chain>) -> Self {
        let (height, round) = (commit.height, commit.round);
        let votes = commit.commit_signatures.iter().map(|each| {
            let value = NilOrVal::Val(commit.value_id.clone());
            let vote = Chain.new_precommit(height, round, value, each.address);
            (vote, each.signature)
        });
        Self {
            height,
            round,
            votes: votes.collect(),
        }
    }
}

impl From<&RoundCertificate<Chain>> for Certificate {
    fn from(certificate: &RoundCertificate<Chain>) -> Self {
        let (height, round) = (certificate.height, certificate.round);
        let votes = certificate.round_signatures.iter().map(|each| {
            let vote = Vote {
                kind: each.vote_type,
                height,
                round,
                value: each.value_id.clone(),
                author: each.address,
            };
            (vote, each.signature)
        });
        Self {
            height,
            round,
            votes: votes.collect(),
        }
    }
}

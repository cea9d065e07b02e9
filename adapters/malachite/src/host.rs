//! Carries out the effects of Malachite's core, and plays the application.

use crate::certificate::Certificate;
use crate::context::{Block, Chain, Height, Vote};
use crate::version;
use crate::wire::{Entry, Packet};
use bft::{Decision, Node};
use consensus::{ConsensusMsg, Effect, Input, LivenessMsg, LocallyProposedValue, Resume};
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;
use types::{
    CertificateError, Round, RoundCertificate, RoundCertificateType, SignedMessage,
    ThresholdParams, Timeout, TimeoutKind, Value, VoteType,
};

pub const PROPOSE_MS: u64 = 300;
const VOTE_MS: u64 = 100;
const REBROADCAST_MS: u64 = 1000;
/// Without a pause, empty blocks would take all the time of the search.
const BLOCK_TIME: Duration = Duration::from_millis(50);

/// What surrounds the core.
pub struct Host {
    pub node: Node,
    pub height: Height,
    pub is_replaying: bool,
    pub has_decided: bool,
    /// What the application has to tell the core next.
    pub inputs: VecDeque<Input<Chain>>,
    /// The blocks that the core has, by their hash.
    pub blocks: BTreeMap<String, Block>,
    /// The votes that the core has accepted, with their signatures. Liars make certificates of them.
    pub votes: BTreeMap<Vote, u64>,
    /// Malachite requires the same block if it asks again after a restart.
    built: BTreeMap<(Height, Round), Block>,
    /// The core's timeouts, by the name of their timer.
    timeouts: BTreeMap<String, Timeout>,
    /// The blocks that the application is building, by the name of their timer. The core can't cancel them.
    building: BTreeMap<String, (Height, Round)>,
}

impl Host {
    pub fn new(node: Node, height: Height) -> Self {
        Self {
            node,
            height,
            is_replaying: false,
            has_decided: false,
            inputs: VecDeque::new(),
            blocks: BTreeMap::new(),
            votes: BTreeMap::new(),
            built: BTreeMap::new(),
            timeouts: BTreeMap::new(),
            building: BTreeMap::new(),
        }
    }

    /// Timers and inputs of the old height stay, because it is for the core to cancel or ignore them.
    pub fn start_height(&mut self, height: Height) {
        // The write-ahead log holds one height.
        self.node.save(&[]);
        self.height = height;
        self.has_decided = false;
        self.blocks.clear();
        self.votes.clear();
        self.built.clear();
    }

    /// Answers the effects that are questions, and carries out the others.
    pub fn handle(&mut self, effect: Effect<Chain>) -> Resume<Chain> {
        let node = &self.node;
        match effect {
            Effect::SignVote(vote, _) => {
                let signature = node.sign(&bft::encode(&vote));
                Resume::SignedVote(SignedMessage::new(vote, signature))
            }
            Effect::SignProposal(proposal, _) => {
                let signature = node.sign(&bft::encode(&proposal));
                Resume::SignedProposal(SignedMessage::new(proposal, signature))
            }
            Effect::VerifySignature(signed, key, _) => {
                let data = match &signed.message {
                    ConsensusMsg::Vote(vote) => bft::encode(vote),
                    ConsensusMsg::Proposal(proposal) => bft::encode(proposal),
                };
                Resume::SignatureValidity(node.verify(key, &data, signed.signature))
            }
            Effect::VerifyCommitCertificate(votes, _, needs, _) => {
                Resume::CertificateValidity(Certificate::from(&votes).verify(node, needs.quorum))
            }
            Effect::VerifyPolkaCertificate(votes, _, needs, _) => {
                Resume::CertificateValidity(Certificate::from(&votes).verify(node, needs.quorum))
            }
            Effect::VerifyRoundCertificate(votes, _, needs, _) => {
                Resume::CertificateValidity(verify_round(node, &votes, needs))
            }
            Effect::ExtendVote(..) => Resume::VoteExtension(None),
            #[cfg(feature = "before-0-7")]
            Effect::GetValidatorSet(..) => {
                Resume::ValidatorSet(Some(crate::context::Validators::new(&node.stakes)))
            }
            other => {
                self.carry_out(other);
                Resume::Continue
            }
        }
    }

    fn carry_out(&mut self, effect: Effect<Chain>) {
        match effect {
            #[cfg(not(feature = "before-0-7"))]
            Effect::WalAppend(height, ..) if height != self.height => {
                eprintln!("the log ignores an entry of height {height}")
            }
            Effect::WalAppend(.., entry, _) => self.append(version::log_entry(entry)),
            Effect::PublishConsensusMsg(message, _) => {
                self.sync_log();
                self.publish(message)
            }
            Effect::PublishLivenessMsg(message, _) => self.publish(message),
            Effect::RepublishVote(vote, _) => self.publish(LivenessMsg::Vote(vote)),
            Effect::RepublishRoundCertificate(votes, _) => {
                self.publish(LivenessMsg::SkipRoundCertificate(votes))
            }
            Effect::StartRound(height, round, ..) => {
                self.sync_log();
                self.node.round(height.0, number(round))
            }
            Effect::GetValue(height, round, ..) => {
                let name = format!("block({height}, {round})");
                self.node.start_timer(&name, BLOCK_TIME);
                self.building.insert(name, (height, round));
            }
            Effect::ScheduleTimeout(timeout, _) => {
                let name = timeout.to_string();
                self.node.start_timer(&name, duration(timeout));
                self.timeouts.insert(name, timeout);
            }
            Effect::CancelTimeout(timeout, _) => {
                let name = timeout.to_string();
                if self.timeouts.remove(&name).is_some() {
                    self.node.stop_timer(&name);
                }
            }
            Effect::CancelAllTimeouts(_) => {
                for name in std::mem::take(&mut self.timeouts).keys() {
                    self.node.stop_timer(name);
                }
            }
            Effect::Decide(certificate, ..) => {
                self.sync_log();
                let block = &self.blocks[&certificate.value_id];
                assert!(block.height == self.height, "it decided an invalid block");
                self.decide(Decision {
                    height: certificate.height.0,
                    requests: block.requests.clone(),
                    value: certificate.value_id,
                    block: Vec::new(),
                });
            }
            // Each proposal carries its block.
            Effect::RestreamProposal(..) => {}
            #[cfg(not(feature = "before-0-7"))]
            Effect::Finalize(..) => {}
            #[cfg(feature = "before-0-7")]
            Effect::ResetTimeouts(_) => {}
            other => panic!("the adapter doesn't expect {other:?}"),
        }
    }

    pub fn decide(&mut self, decision: Decision) {
        self.node.decide(decision);
        self.has_decided = true;
    }

    /// What the core must hear when this timer fires.
    pub fn fire(&mut self, name: &str) -> Option<Input<Chain>> {
        if let Some(timeout) = self.timeouts.remove(name) {
            return Some(Input::TimeoutElapsed(timeout));
        }
        let (height, round) = self.building.remove(name)?;
        let earlier = self.built.get(&(height, round)).cloned();
        let block = earlier.unwrap_or_else(|| Block {
            height,
            nonce: (self.node.seed << 16) + number(round),
            requests: self.node.pool(),
        });
        let value = LocallyProposedValue::new(height, round, block);
        Some(Input::Propose(value))
    }

    fn publish(&self, packet: impl Into<Packet>) {
        self.node.send_to_others(&packet.into().message(&self.node));
    }

    /// Malachite's own host syncs at the same three effects. An empty entry takes the earlier ones to the disk.
    fn sync_log(&self) {
        if !self.is_replaying {
            self.node.append(&[]);
        }
    }

    fn append(&mut self, entry: Entry) {
        if !self.is_replaying {
            self.node
                .append_without_sync(&bft::encode(&(self.height, &entry)));
        }
        match entry {
            // The core has accepted a proposal, so it gets the block. The adapter doesn't check
            // the proposer itself, because that would hide a core that forgets to.
            Entry::Packet(Packet::Proposal(proposal, _)) if proposal.author.0 != self.node.id => {
                self.blocks
                    .insert(proposal.block.id(), proposal.block.clone());
                self.inputs.push_back(Entry::Block(proposal).into_input());
            }
            Entry::Packet(Packet::Vote(vote, signature)) => {
                self.votes.insert(vote, signature);
            }
            Entry::Block(proposal) => {
                if proposal.author.0 == self.node.id {
                    let place = (proposal.height, proposal.round);
                    self.built.insert(place, proposal.block.clone());
                }
                self.blocks.insert(proposal.block.id(), proposal.block);
            }
            _ => {}
        }
    }
}

/// A quorum of precommits ends a round. Votes of more than a third show that it has begun.
fn verify_round(
    node: &Node,
    votes: &RoundCertificate<Chain>,
    needs: ThresholdParams,
) -> Result<(), CertificateError<Chain>> {
    if votes.cert_type == RoundCertificateType::Skip {
        return Certificate::from(votes).verify(node, needs.honest);
    }
    let mut signatures = votes.round_signatures.iter();
    match signatures.find(|each| each.vote_type == VoteType::Prevote) {
        Some(prevote) => Err(CertificateError::InvalidVoteType(prevote.address)),
        None => Certificate::from(votes).verify(node, needs.quorum),
    }
}

/// Each round adds half of the first round's timeout.
fn duration(timeout: Timeout) -> Duration {
    let first = match timeout.kind {
        TimeoutKind::Propose => PROPOSE_MS,
        TimeoutKind::Rebroadcast => REBROADCAST_MS,
        _ => VOTE_MS,
    };
    Duration::from_millis(first + first / 2 * number(timeout.round))
}

pub fn number(round: Round) -> u64 {
    round.as_u32().expect("the core is in no round").into()
}

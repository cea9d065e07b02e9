//! What a liar can say with its own key. Most lies spoil one field of an honest message.

use crate::chain::{Block, Chain, GENESIS, Hash};
use crate::network::{Channel, Envelope, RESOLVER_HEADER};
use crate::signatures::Signatures;
use crate::statement::{Phase, Proof, Statement};
use bft::{Message, Node};
use commonware_consensus::types::{Epoch, Round, View};

pub const LIES: &[(&str, &str)] = &[
    ("other-value", "names another block"),
    ("old-parent", "builds on the grandparent"),
    ("other-parent", "builds on a block that lost its view"),
    ("own-parent", "names a view as its own parent"),
    ("invalid-block", "sends a block that lacks the named parent"),
    ("out-of-turn", "proposes for the next view, whoever leads"),
    ("false-finalize", "says finalize in another phase"),
    ("false-nullify", "says nullify in another phase"),
    ("next-view", "says the same about the next view"),
    ("extreme-view", "says the same about view 0 and 2^64 - 1"),
    ("other-epoch", "says the same about the next epoch"),
    ("other-signer", "votes in the names of others"),
    ("bad-signature", "spoils the signature of a vote"),
    ("lone-certificate", "passes its vote off as a certificate"),
];

/// Answers `Event::Lie`, if the lie fits the message.
pub fn tell(node: &Node, signatures: &Signatures, chain: &Chain, name: &str, honest: &Message) {
    let Some(envelope) = Envelope::decode(&honest.data) else {
        return;
    };
    let Some(truth) = Statement::within(&envelope) else {
        return;
    };
    let liar = Liar {
        signatures,
        chain,
        truth,
    };
    for statement in liar.invent(name).unwrap_or_default() {
        let mut message = statement.message();
        if envelope.channel == Channel::Resolver {
            let header = &envelope.bytes[..RESOLVER_HEADER];
            message = statement.response(header, (honest.height, honest.round));
        } else if name == "extreme-view" {
            // bft has no rounds for these views.
            (message.height, message.round) = (honest.height, honest.round);
        }
        node.lie(&message);
    }
}

struct Liar<'a> {
    signatures: &'a Signatures,
    chain: &'a Chain,
    truth: Statement,
}

impl Liar<'_> {
    fn invent(&self, name: &str) -> Option<Vec<Statement>> {
        let (view, phase) = (self.truth.view(), self.truth.phase);
        let parent = self.truth.proposal.parent;
        let in_round = |epoch, view| {
            self.changed(|lie| lie.proposal.round = Round::new(Epoch::new(epoch), View::new(view)))
        };
        let with_proof = |proof| Statement {
            proof,
            ..self.changed(|_| {})
        };
        Some(match (name, &self.truth.proof) {
            ("other-value", _) => {
                let mut block = self.block()?;
                block.nonce = block.nonce.wrapping_add(1);
                self.promote(block, parent)
            }
            ("old-parent", Proof::Vote(_)) => {
                let block = self.block_on_grandparent()?;
                let parent = self.view_of(block.parent)?;
                self.promote(block, parent)
            }
            ("other-parent", Proof::Vote(_)) => {
                let mut block = self.block()?;
                let lost = self.latest(|other| other < view && other > parent)?;
                block.parent = lost.hash();
                self.promote(block, View::new(lost.view))
            }
            ("own-parent", _) if phase != Phase::Nullify => {
                vec![self.changed(|lie| lie.proposal.parent = view)]
            }
            ("invalid-block", Proof::Vote(_)) => self.promote(self.block_on_grandparent()?, parent),
            ("out-of-turn", Proof::Vote(_)) if phase == Phase::Finalize => {
                let mut block = self.block()?;
                (block.view, block.parent) = (view.next().get(), self.truth.hash());
                vec![self.truth.clone(), self.about(Phase::Notarize, block, view)]
            }
            ("false-finalize", _) if phase != Phase::Finalize => {
                let block = self
                    .block()
                    .or_else(|| self.latest(|other| other == view))?;
                let parent = self.view_of(block.parent)?;
                vec![self.about(Phase::Finalize, block, parent)]
            }
            ("false-nullify", _) if phase != Phase::Nullify => {
                vec![self.changed(|lie| lie.phase = Phase::Nullify)]
            }
            ("next-view", _) => vec![in_round(0, view.get().checked_add(1)?)],
            ("extreme-view", _) => vec![in_round(0, 0), in_round(0, u64::MAX)],
            ("other-epoch", _) => vec![in_round(1, view.get())],
            // The last of these signers doesn't exist.
            ("other-signer", &Proof::Vote((_, signed))) => (0..=self.signatures.keys.len() as u32)
                .map(|signer| with_proof(Proof::Vote((signer, signed))))
                .collect(),
            ("bad-signature", &Proof::Vote((signer, signed))) => {
                vec![with_proof(Proof::Vote((signer, !signed)))]
            }
            ("lone-certificate", &Proof::Vote(share)) => {
                vec![with_proof(Proof::Certificate(vec![share]))]
            }
            _ => return None,
        })
    }

    /// The truth with a change. A vote is signed again, and a certificate keeps its signatures.
    fn changed(&self, change: impl FnOnce(&mut Statement)) -> Statement {
        let mut lie = self.truth.clone();
        lie.block = self.block();
        change(&mut lie);
        if lie.is_vote() {
            lie.proof = Proof::Vote(self.signatures.share(lie.subject()));
        }
        lie
    }

    fn about(&self, phase: Phase, block: Block, parent: View) -> Statement {
        self.changed(|lie| {
            lie.phase = phase;
            lie.proposal.round = Round::new(Epoch::zero(), View::new(block.view));
            lie.proposal.parent = parent;
            lie.proposal.payload = block.hash().digest();
            lie.block = Some(block);
        })
    }

    /// The liar's engine would never vote to finalize a false block, so that vote goes out at once.
    fn promote(&self, block: Block, parent: View) -> Vec<Statement> {
        let mut lies = vec![self.about(self.truth.phase, block.clone(), parent)];
        if self.truth.is_vote() && self.truth.phase == Phase::Notarize {
            lies.push(self.about(Phase::Finalize, block, parent));
        }
        lies
    }

    /// The block that the honest message names.
    fn block(&self) -> Option<Block> {
        self.chain.blocks.get(&self.truth.hash()).cloned()
    }

    fn block_on_grandparent(&self) -> Option<Block> {
        let mut block = self.block()?;
        block.parent = self.chain.blocks.get(&block.parent)?.parent;
        Some(block)
    }

    fn latest(&self, fits: impl Fn(View) -> bool) -> Option<Block> {
        let blocks = self.chain.blocks.values();
        let fitting = blocks.filter(|block| fits(View::new(block.view)));
        fitting.max_by_key(|block| block.view).cloned()
    }

    fn view_of(&self, hash: Hash) -> Option<View> {
        match hash {
            GENESIS => Some(View::zero()),
            _ => Some(View::new(self.chain.blocks.get(&hash)?.view)),
        }
    }
}

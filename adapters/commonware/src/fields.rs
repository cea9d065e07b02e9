//! A vote or a certificate as the fields from which bft invents lies. The engine's own types don't implement serde.

use crate::chain::{Block, Hash};
use crate::network::{Channel, Envelope, RESOLVER_HEADER};
use crate::signatures::Signatures;
use crate::statement::{Phase, Proof, Statement};
use bft::{Message, Node};
use commonware_consensus::simplex::types::Proposal;
use commonware_consensus::types::{Epoch, Round, View};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub struct Fields {
    phase: Phase,
    epoch: u64,
    view: u64,
    parent_view: u64,
    /// Not the engine's whole digest: the adapter ignores its padding, so two digests would name one block.
    payload: [u8; Hash::BYTES],
    proof: Proof,
    block: Option<Block>,
    response: Option<Response>,
}

/// What surrounds a certificate that the resolver sends.
#[derive(Serialize, Deserialize)]
struct Response {
    header: [u8; RESOLVER_HEADER],
    /// The message's height and round. bft doesn't change a field whose name begins with `$`.
    #[serde(rename = "$place")]
    place: (u64, u64),
}

impl Fields {
    pub fn unpack(message: &Message) -> Option<Self> {
        let envelope = Envelope::decode(&message.data)?;
        let statement = Statement::within(&envelope)?;
        let response = match envelope.channel {
            Channel::Resolver => Some(Response {
                header: *envelope.bytes.first_chunk()?,
                place: (message.height, message.round),
            }),
            _ => None,
        };
        Some(Self {
            phase: statement.phase,
            epoch: statement.proposal.round.epoch().get(),
            view: statement.view().get(),
            parent_view: statement.proposal.parent.get(),
            payload: statement.hash().bytes(),
            proof: statement.proof,
            block: envelope.block,
            response,
        })
    }

    /// In a certificate, only the liar's own share is signed again.
    pub fn resign(&mut self, node: &Node) {
        if let Some(block) = &self.block {
            self.payload = block.hash().bytes();
        }
        let own = Signatures::new(node).share(self.statement().subject());
        match &mut self.proof {
            Proof::Vote(share) => *share = own,
            Proof::Certificate(shares) => {
                for share in shares.iter_mut().filter(|(signer, _)| *signer == own.0) {
                    *share = own;
                }
            }
        }
    }

    pub fn pack(&self, _: &Node) -> Message {
        match self.response {
            Some(Response { header, place }) => self.statement().response(&header, place),
            None => self.statement().message(),
        }
    }

    fn statement(&self) -> Statement {
        let round = Round::new(Epoch::new(self.epoch), View::new(self.view));
        let payload = Hash::from_bytes(self.payload).digest();
        Statement {
            phase: self.phase,
            proposal: Proposal::new(round, View::new(self.parent_view), payload),
            proof: self.proof.clone(),
            block: self.block.clone(),
        }
    }
}

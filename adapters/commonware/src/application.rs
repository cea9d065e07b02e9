//! What the engine asks of an application: to build blocks, to check them, and to hear the results.

use crate::blocked::Blocked;
use crate::chain::{Block, Hash, SharedChain};
use crate::runtime::Context;
use crate::signatures::{Key, Signatures};
use bft::Node;
use commonware_actor::Feedback;
use commonware_consensus::simplex::types::{Activity, Context as Slot};
use commonware_consensus::simplex::{self, Plan, elector::RoundRobin};
use commonware_consensus::{
    Automaton, CertifiableAutomaton, Relay, Reporter, Viewable, types::View,
};
use commonware_cryptography::sha256::Digest;
use commonware_parallel::Sequential;
use commonware_runtime::{Clock, Spawner};
use commonware_utils::channel::oneshot;
use std::time::Duration;

/// Without a pause, empty blocks would take all the time of the search.
const BLOCK_TIME: Duration = Duration::from_millis(100);

/// Simplex, with the application as its blocker, automaton, relay and reporter.
pub type Engine<A = Application> =
    simplex::Engine<Context, Signatures, RoundRobin, A, Digest, A, A, A, Sequential>;

#[derive(Clone)]
pub struct Application {
    pub blocked: Blocked,
    node: Node,
    context: Context,
    chain: SharedChain,
    /// The highest view with a certified block. That block is what bft calls a lock.
    certified: View,
}

impl Application {
    pub fn new(node: &Node, context: Context, chain: SharedChain) -> Self {
        Self {
            blocked: Blocked::default(),
            node: node.clone(),
            context,
            chain,
            certified: View::zero(),
        }
    }
}

impl Automaton for Application {
    type Context = Slot<Digest, Key>;
    type Digest = Digest;

    async fn propose(&mut self, slot: Self::Context) -> oneshot::Receiver<Digest> {
        let (sender, receiver) = oneshot::channel();
        let Self { node, chain, .. } = self.clone();
        self.context.clone().spawn(move |context| async move {
            context.sleep(BLOCK_TIME).await;
            let block = Block {
                view: slot.view().get(),
                parent: Hash::of(slot.parent.1),
                nonce: node.seed,
                requests: node.pool(),
            };
            if sender.send(block.hash().digest()).is_ok() {
                chain.lock().unwrap().store([block]);
            }
        });
        receiver
    }

    /// Whether the parent is allowed is for the engine to check.
    async fn verify(&mut self, slot: Self::Context, digest: Digest) -> oneshot::Receiver<bool> {
        let (mut sender, receiver) = oneshot::channel();
        if let Some(block) = self.chain.lock().unwrap().blocks.get(&Hash::of(digest)) {
            let fits = block.view == slot.view().get() && block.parent.digest() == slot.parent.1;
            let _ = sender.send(fits);
        } else {
            // A missing block is not an invalid one, so the question stays open.
            self.context
                .clone()
                .spawn(|_| async move { sender.closed().await });
        }
        receiver
    }
}

/// Certifies every notarized block.
impl CertifiableAutomaton for Application {}

/// Sends nothing, because a block travels with its leader's vote to notarize it.
impl Relay for Application {
    type Digest = Digest;
    type PublicKey = Key;
    type Plan = Plan<Key>;

    fn broadcast(&mut self, _: Digest, _: Plan<Key>) -> Feedback {
        Feedback::Ok
    }
}

impl Reporter for Application {
    type Activity = Activity<Signatures, Digest>;

    fn report(&mut self, activity: Self::Activity) -> Feedback {
        match activity {
            Activity::Certification(proof) if proof.view() > self.certified => {
                self.certified = proof.view();
                let (height, round) = crate::place(proof.view());
                let hash = Hash::of(proof.proposal.payload);
                self.node.lock(height, round, Some(&hash.text()));
            }
            Activity::Finalization(proof) => {
                let hash = Hash::of(proof.proposal.payload);
                self.chain.lock().unwrap().finalize(proof.view(), hash);
            }
            _ => {}
        }
        Feedback::Ok
    }
}

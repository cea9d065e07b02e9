//! What the engine asks of an application: to build blocks, to check them, and to hear the results.

use crate::blocked::Blocked;
use crate::chain::{Block, Hash, SharedChain};
use crate::runtime::Context;
use crate::signatures::{Key, Signatures};
use bft::Node;
use commonware_actor::Feedback;
use commonware_consensus::simplex::types::{Activity, Context as Slot};
use commonware_consensus::simplex::{self, Plan, elector::RoundRobin};
use commonware_consensus::types::{Round, View};
use commonware_consensus::{Automaton, CertifiableAutomaton, Relay, Reporter, Viewable};
use commonware_cryptography::sha256::Digest;
use commonware_parallel::Sequential;
use commonware_runtime::{Clock, Spawner};
use commonware_utils::channel::oneshot;
use futures::future::{Either, select};
use std::{pin::pin, time::Duration};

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

    /// Works on a question of the engine for as long as the engine wants the answer.
    fn answer<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> oneshot::Receiver<T> {
        let (mut sender, receiver) = oneshot::channel();
        self.context.clone().spawn(|_| async move {
            let answer = match select(pin!(sender.closed()), pin!(work)).await {
                Either::Left(_) => return,
                Either::Right((answer, _)) => answer,
            };
            let _ = sender.send(answer);
        });
        receiver
    }

    /// Waits for a block. Only one that is notarized is fetched from the peers.
    async fn wait_for(&self, digest: Digest, notarized_in: Option<View>) {
        let hash = Hash::of(digest);
        let arrival = self.chain.lock().unwrap().subscribe(hash, notarized_in);
        let _ = arrival.await;
    }
}

impl Automaton for Application {
    type Context = Slot<Digest, Key>;
    type Digest = Digest;

    async fn propose(&mut self, slot: Self::Context) -> oneshot::Receiver<Digest> {
        let this = self.clone();
        self.answer(async move {
            let (parent_view, parent) = slot.parent;
            this.wait_for(parent, Some(parent_view)).await;
            this.context.sleep(BLOCK_TIME).await;
            let block = Block {
                view: slot.view().get(),
                parent: Hash::of(parent),
                nonce: this.node.seed,
                requests: this.node.pool(),
            };
            let digest = block.hash().digest();
            this.chain.lock().unwrap().store([block]);
            digest
        })
    }

    /// Whether the parent is allowed is for the engine to check.
    async fn verify(&mut self, slot: Self::Context, digest: Digest) -> oneshot::Receiver<bool> {
        let this = self.clone();
        self.answer(async move {
            let (parent_view, parent) = slot.parent;
            this.wait_for(parent, Some(parent_view)).await;
            this.wait_for(digest, None).await;
            let chain = this.chain.lock().unwrap();
            let block = chain.blocks.get(&Hash::of(digest));
            block.is_some_and(|it| it.view == slot.view().get() && it.parent.digest() == parent)
        })
    }
}

impl CertifiableAutomaton for Application {
    /// As with `marshal`, a block must be on disk before the vote to finalize it, and no earlier.
    async fn certify(&mut self, round: Round, digest: Digest) -> oneshot::Receiver<bool> {
        let this = self.clone();
        self.answer(async move {
            this.wait_for(digest, Some(round.view())).await;
            this.chain.lock().unwrap().sync(Hash::of(digest));
            true
        })
    }
}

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

//! Stores, fetches and decides blocks. Simplex agrees only on their hashes.

use crate::disk::Entry;
use bft::{Decision, Message, Node};
use commonware_consensus::types::View;
use commonware_cryptography::sha256::Digest;
use commonware_utils::channel::oneshot;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;
use std::sync::{Arc, Mutex};

pub const TIMER: &str = "blocks";
pub const REQUEST: &str = "get-blocks";
pub const RESPONSE: &str = "blocks";
pub const GENESIS: Hash = Hash(0);
const BLOCKS_PER_RESPONSE: usize = 16;

/// The number that `bft::hash` prints.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Hash(u64);

impl Hash {
    pub const BYTES: usize = 6;

    pub fn from_bytes(bytes: [u8; Self::BYTES]) -> Self {
        Self(
            bytes
                .into_iter()
                .fold(0, |high, low| high << 8 | u64::from(low)),
        )
    }

    pub fn bytes(self) -> [u8; Self::BYTES] {
        *self.0.to_be_bytes().last_chunk().unwrap()
    }

    fn parse(text: &str) -> Self {
        Self(u64::from_str_radix(text, 16).expect("a hash is hexadecimal"))
    }

    pub fn text(self) -> String {
        format!("{:012x}", self.0)
    }

    pub fn of(digest: Digest) -> Self {
        Self(u64::from_be_bytes(*digest.0.first_chunk().unwrap()))
    }

    /// The hash as the engine wants it.
    pub fn digest(self) -> Digest {
        let mut bytes = [0; 32];
        bytes[..8].copy_from_slice(&self.0.to_be_bytes());
        Digest(bytes)
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Block {
    pub view: u64,
    pub parent: Hash,
    /// Makes the two copies of a twin propose different blocks.
    pub nonce: u64,
    pub requests: Vec<String>,
}

impl Block {
    pub fn hash(&self) -> Hash {
        Hash::parse(&bft::hash(&bft::encode(self)))
    }
}

/// A task that waits for a block. Dropping this wakes it.
struct Subscriber {
    hash: Hash,
    notarized_in: Option<View>,
    task: oneshot::Sender<()>,
}

pub type SharedChain = Arc<Mutex<Chain>>;

/// All blocks that a replica has seen.
pub struct Chain {
    node: Node,
    pub blocks: BTreeMap<Hash, Block>,
    /// The blocks that a crash would lose.
    unsynced: BTreeSet<Hash>,
    subscribers: Vec<Subscriber>,
    /// The height of each decided block.
    heights: BTreeMap<Hash, u64>,
    /// Finalized blocks that are missing, or whose ancestors are.
    waiting: BTreeSet<(View, Hash)>,
    asked: BTreeSet<Hash>,
}

impl Chain {
    pub fn restore(node: &Node) -> Self {
        let blocks = Entry::all(node).filter_map(|entry| match entry {
            Entry::Block(block) => Some((block.hash(), block)),
            _ => None,
        });
        Self {
            node: node.clone(),
            blocks: blocks.collect(),
            unsynced: BTreeSet::new(),
            subscribers: Vec::new(),
            heights: BTreeMap::from([(GENESIS, 0)]),
            waiting: BTreeSet::new(),
            asked: BTreeSet::new(),
        }
    }

    /// Keeps blocks in memory.
    pub fn store(&mut self, blocks: impl IntoIterator<Item = Block>) {
        for block in blocks {
            let hash = block.hash();
            if self.blocks.insert(hash, block).is_none() {
                self.unsynced.insert(hash);
            }
        }
        self.advance();
    }

    pub fn sync(&mut self, hash: Hash) {
        if self.unsynced.remove(&hash) {
            Entry::Block(self.blocks[&hash].clone()).append(&self.node);
        }
    }

    /// The channel closes when the block is here.
    pub fn subscribe(&mut self, hash: Hash, notarized_in: Option<View>) -> oneshot::Receiver<()> {
        let (task, arrival) = oneshot::channel();
        self.keep_waiting(Subscriber {
            hash,
            notarized_in,
            task,
        });
        arrival
    }

    pub fn finalize(&mut self, view: View, hash: Hash) {
        self.waiting.insert((view, hash));
        self.advance();
    }

    pub fn ask_again(&mut self) {
        self.asked.clear();
        self.advance();
    }

    /// Answers a request with the block and its nearest ancestors.
    pub fn serve(&self, to: usize, request: &Message) {
        let Some(hash) = bft::decode(&request.data) else {
            return;
        };
        let hashes = self.ancestry(hash).take(BLOCKS_PER_RESPONSE);
        let blocks: Vec<_> = hashes.filter_map(|hash| self.blocks.get(&hash)).collect();
        if !blocks.is_empty() {
            let response = Message {
                kind: RESPONSE.into(),
                data: bft::encode(&blocks),
                ..request.clone()
            };
            self.node.send(to, &response);
        }
    }

    /// A block and its ancestors, up to and including the first one that is not stored.
    fn ancestry(&self, hash: Hash) -> impl Iterator<Item = Hash> {
        successors(Some(hash), |hash| Some(self.blocks.get(hash)?.parent))
    }

    /// Drops the subscriber if its block is here, or if it has given up.
    fn keep_waiting(&mut self, subscriber: Subscriber) {
        let hash = subscriber.hash;
        if hash == GENESIS || self.blocks.contains_key(&hash) || subscriber.task.is_closed() {
            return;
        }
        if let Some(view) = subscriber.notarized_in {
            self.ask(view, hash);
        }
        self.subscribers.push(subscriber);
    }

    fn advance(&mut self) {
        for subscriber in std::mem::take(&mut self.subscribers) {
            self.keep_waiting(subscriber);
        }
        for (view, hash) in self.waiting.clone().into_iter().rev() {
            let is_new = |hash: &Hash| !self.heights.contains_key(hash);
            let path: Vec<_> = self.ancestry(hash).take_while(is_new).collect();
            match path.last() {
                Some(oldest) if !self.blocks.contains_key(oldest) => self.ask(view, *oldest),
                _ => {
                    path.into_iter().rev().for_each(|hash| self.decide(hash));
                    self.waiting.remove(&(view, hash));
                }
            }
        }
    }

    /// Believes the engine even if the height has another block, so that bft sees the fork.
    fn decide(&mut self, hash: Hash) {
        self.sync(hash);
        let block = &self.blocks[&hash];
        let height = self.heights[&block.parent] + 1;
        self.heights.insert(hash, height);
        self.node.decide(Decision {
            height,
            value: hash.text(),
            requests: block.requests.clone(),
            block: Vec::new(),
        });
    }

    fn ask(&mut self, view: View, hash: Hash) {
        if self.asked.is_empty() {
            self.node.start_timer(TIMER, crate::RETRY_TIMEOUT);
        }
        if self.asked.insert(hash) {
            let (height, round) = crate::place(view);
            self.node.send_to_others(&Message {
                kind: REQUEST.into(),
                height,
                round,
                vote: None,
                data: bft::encode(&hash),
            });
        }
    }
}

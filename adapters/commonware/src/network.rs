//! The engine's three channels, over the messages of bft.

use crate::blocked::Blocked;
use crate::chain::{self, Block, SharedChain};
use crate::signatures::Key;
use crate::statement::{Phase, Statement};
use bft::{Message, Node};
use commonware_actor::{Feedback, Unreliable};
use commonware_consensus::types::View;
use commonware_p2p::{CheckedSender, LimitedSender, Recipients};
use commonware_runtime::{IoBuf, IoBufs};
use commonware_utils::channel::mpsc;
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex};
use std::{collections::BTreeMap, io, time::SystemTime};

/// A message of the resolver begins with an id of 8 bytes, and a tag, which is 0 in a request.
pub const RESOLVER_HEADER: usize = 9;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Channel {
    Votes,
    Certificates,
    Resolver,
}

/// The data of a message: a line with the channel and the block, and then the engine's bytes.
pub struct Envelope {
    pub channel: Channel,
    pub block: Option<Block>,
    pub bytes: Vec<u8>,
}

impl Envelope {
    pub fn encode(&self) -> Vec<u8> {
        let line = bft::encode(&(self.channel, &self.block));
        [&line[..], b"\n", &self.bytes].concat()
    }

    pub fn decode(data: &[u8]) -> Option<Self> {
        let mut parts = data.splitn(2, |&byte| byte == b'\n');
        let (channel, block) = bft::decode(parts.next()?)?;
        Some(Self {
            channel,
            block,
            bytes: parts.next()?.to_vec(),
        })
    }
}

pub struct Network {
    node: Node,
    chain: SharedChain,
    blocked: Blocked,
    inboxes: BTreeMap<Channel, mpsc::UnboundedSender<(Key, IoBuf)>>,
    /// The highest view that the replica has spoken of. The resolver's messages count towards it.
    latest: Arc<Mutex<View>>,
}

impl Network {
    pub fn new(node: &Node, chain: SharedChain, blocked: Blocked) -> Self {
        Self {
            node: node.clone(),
            chain,
            blocked,
            inboxes: BTreeMap::new(),
            latest: Arc::default(),
        }
    }

    pub fn open(&mut self, channel: Channel) -> (Outbox, Inbox) {
        let (sender, receiver) = mpsc::unbounded_channel();
        self.inboxes.insert(channel, sender);
        let outbox = Outbox {
            node: self.node.clone(),
            chain: self.chain.clone(),
            blocked: self.blocked.clone(),
            latest: self.latest.clone(),
            channel,
        };
        (outbox, Inbox(receiver))
    }

    pub fn receive(&self, from: usize, message: &Message) {
        // commonware's network connects no key to itself, not even the two copies of a twin.
        if from == self.node.id || self.blocked.contains(&Key::of(from)) {
            return;
        }
        let mut chain = self.chain.lock().unwrap();
        if message.kind == chain::REQUEST {
            chain.serve(from, message);
        } else if message.kind == chain::RESPONSE {
            chain.store(bft::decode::<Vec<Block>>(&message.data).unwrap_or_default());
        } else if let Some(envelope) = Envelope::decode(&message.data) {
            chain.store(envelope.block);
            let _ = self.inboxes[&envelope.channel].send((Key::of(from), envelope.bytes.into()));
        }
    }
}

#[derive(Debug)]
pub struct Inbox(mpsc::UnboundedReceiver<(Key, IoBuf)>);

impl Inbox {
    pub async fn take(&mut self) -> io::Result<(Key, IoBuf)> {
        self.0.recv().await.ok_or(io::ErrorKind::BrokenPipe.into())
    }
}

#[derive(Clone)]
pub struct Outbox {
    node: Node,
    chain: SharedChain,
    blocked: Blocked,
    latest: Arc<Mutex<View>>,
    channel: Channel,
}

impl Outbox {
    fn label(&self, bytes: Vec<u8>) -> Message {
        let mut latest = self.latest.lock().unwrap();
        if let Some(mut statement) = Statement::decode(self.channel, &bytes) {
            *latest = statement.view().max(*latest);
            let leads = statement.view().get() % self.node.n as u64 == self.node.id as u64;
            if leads && statement.is_vote() && statement.phase == Phase::Notarize {
                let chain = self.chain.lock().unwrap();
                statement.block = chain.blocks.get(&statement.hash()).cloned();
            }
            return statement.message();
        }
        let is_request = bytes[RESOLVER_HEADER - 1] == 0;
        let envelope = Envelope {
            channel: self.channel,
            block: None,
            bytes,
        };
        let (height, round) = crate::place(*latest);
        Message {
            kind: if is_request { "fetch" } else { "fetched" }.into(),
            height,
            round,
            vote: None,
            data: envelope.encode(),
        }
    }
}

impl LimitedSender for Outbox {
    type PublicKey = Key;
    type Checked<'a> = Addressed<'a>;

    fn check(&mut self, to: Recipients<Key>) -> Result<Addressed<'_>, SystemTime> {
        Ok(Addressed { outbox: self, to })
    }
}

pub struct Addressed<'a> {
    outbox: &'a Outbox,
    to: Recipients<Key>,
}

impl CheckedSender for Addressed<'_> {
    type PublicKey = Key;

    fn recipients(&self) -> Vec<Key> {
        let Node { id, n, .. } = self.outbox.node;
        let mut keys = match &self.to {
            Recipients::All => (0..n).filter(|&to| to != id).map(Key::of).collect(),
            Recipients::Some(keys) => keys.clone(),
            Recipients::One(key) => vec![key.clone()],
        };
        keys.retain(|key| !self.outbox.blocked.contains(key));
        keys
    }

    fn send(self, bytes: impl Into<IoBufs> + Send, _: bool) -> Unreliable<Feedback> {
        let message = self.outbox.label(bytes.into().coalesce().into());
        let recipients = self.recipients();
        if matches!(self.to, Recipients::All) && recipients.len() + 1 == self.outbox.node.n {
            self.outbox.node.send_to_others(&message);
        } else {
            for key in recipients {
                self.outbox.node.send(key.replica(), &message);
            }
        }
        Unreliable::new(Feedback::Ok)
    }
}

//! What a replica hears, and what it can do.

use crate::fields::{self, Forgery};
use crate::lines::{Decision, Entry, Init, Input, Message, Pipe};
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The name of the [`Event::Timer`] that answers [`Node::fetch_blocks`].
/// An event of its own would break the `match` of every adapter that doesn't ask for blocks.
pub const FETCHED: &str = "bft: fetched";

/// Something that happens to a replica.
#[derive(Debug)]
pub enum Event {
    /// A client has sent a request. It is in the pool, unless it has been executed.
    Request(String),
    /// `from` is true, but the message can be a lie.
    Receive { from: usize, message: Message },
    /// The timer with this name fires.
    Timer(String),
    /// The next block, which others have decided. Pass it to [`Node::decide`], and move the engine on.
    CatchUp(Decision),
    /// bft wants a lie instead of a message that this replica has just sent.
    /// Call [`Node::lie`], or do nothing to tell the truth. Leave the engine as it is.
    Lie { name: String, honest: Message },
}

/// One start of a replica. A clone is another handle to the same replica.
#[derive(Clone)]
pub struct Node {
    /// This replica, from 0 to `n - 1`.
    pub id: usize,
    pub n: usize,
    /// How many replicas can be faulty; with stakes, how much stake.
    pub f: usize,
    /// The voting power of each replica. It is 1, unless the declaration has `weighs_stakes`.
    pub stakes: Arc<[u64]>,
    /// This is different for each replica, each start, and each copy of a twin.
    pub seed: u64,
    /// What [`Node::save`] has written last before a restart.
    pub saved: Option<Arc<[u8]>>,
    /// What [`Node::append`] has written between that and the restart.
    pub appended: Arc<[Vec<u8>]>,
    last: Arc<Mutex<Option<Decision>>>,
    fetched: Arc<Mutex<Vec<Decision>>>,
    /// The recipients, while the current event is a lie.
    deceived: Arc<Mutex<Option<Value>>>,
    pipe: Arc<Mutex<Pipe>>,
}

impl Node {
    pub(crate) fn new(init: Init, seed: u64, pipe: Arc<Mutex<Pipe>>) -> Self {
        Self {
            id: init.id,
            n: init.n,
            f: init.f,
            stakes: init.stakes.unwrap_or(vec![1; init.n]).into(),
            saved: init.saved.map(|entry| entry.0.into()),
            seed,
            appended: init.appended.into_iter().map(|entry| entry.0).collect(),
            last: Arc::new(Mutex::new(init.decided)),
            fetched: Arc::default(),
            deceived: Arc::default(),
            pipe,
        }
    }

    /// Hands bft what the replica has done since the last event, and blocks until the next one.
    /// So call it when the engine has nothing left to do. `None` ends the run.
    pub fn next(&self) -> Option<Event> {
        *self.deceived.lock().unwrap() = None;
        loop {
            let input = self.pipe.lock().unwrap().read()?;
            return Some(match input {
                Input::Request { id, op } => Event::Request(format!("{id} {op}")),
                Input::Message { from, body } => Event::Receive {
                    from,
                    message: body,
                },
                Input::Timer { name } => Event::Timer(name),
                Input::Block(block) if self.has_decided(block.height) => continue,
                Input::Block(block) => Event::CatchUp(block),
                Input::Blocks { blocks } => {
                    *self.fetched.lock().unwrap() = blocks;
                    Event::Timer(FETCHED.into())
                }
                Input::Lie { name, to, body } => {
                    *self.deceived.lock().unwrap() = Some(to);
                    Event::Lie { name, honest: body }
                }
                Input::Show { body } => {
                    self.answer_about_fields(&body, None);
                    continue;
                }
                Input::Forge { body, forgery } => {
                    self.answer_about_fields(&body, Some(forgery));
                    continue;
                }
                Input::Init(_) => unreachable!("an init ends the run"),
            });
        }
    }

    /// The time on this replica's clock. It moves only in [`Node::next`].
    pub fn now(&self) -> Duration {
        Duration::from_millis(self.pipe.lock().unwrap().now)
    }

    /// The requests that this replica has heard of and not executed.
    pub fn pool(&self) -> Vec<String> {
        self.pipe.lock().unwrap().pool.clone()
    }

    /// The latest decision. It survives a restart, unless the declaration has `fetches_blocks`.
    pub fn last(&self) -> Option<Decision> {
        self.last.lock().unwrap().clone()
    }

    /// Sends a message to all replicas, including this one.
    pub fn broadcast(&self, message: &Message) {
        self.send_to(json!("all"), message);
    }

    /// Sends a message to all replicas but this one.
    pub fn send_to_others(&self, message: &Message) {
        self.send_to((0..self.n).filter(|&to| to != self.id).collect(), message);
    }

    /// Sends a message to one replica.
    pub fn send(&self, to: usize, message: &Message) {
        self.send_to(json!(to), message);
    }

    /// Answers [`Event::Lie`]. A lie can consist of several messages.
    pub fn lie(&self, message: &Message) {
        let to = self.deceived.lock().unwrap().clone();
        let to = to.expect("node.lie is only for answering Event::Lie");
        self.act(json!({"do": "send", "to": to, "body": message.body()}));
    }

    /// Starts a timer that fires once, after 1 ms to one day. It replaces one with the same name.
    pub fn start_timer(&self, name: &str, after: Duration) {
        let ms = after.as_nanos().div_ceil(1_000_000).clamp(1, 86_400_000) as u64;
        self.act(json!({"do": "timer", "name": name, "ms": ms}));
    }

    pub fn stop_timer(&self, name: &str) {
        self.act(json!({"do": "timer", "name": name, "ms": null}));
    }

    /// Reports a decision, writes it to disk, and executes its requests.
    pub fn decide(&self, decision: Decision) {
        let mut action = json!(decision);
        action["do"] = json!("decide");
        self.act(action);
        let waits = |request: &String| !decision.requests.contains(request);
        self.pipe.lock().unwrap().pool.retain(waits);
        if !self.has_decided(decision.height) {
            *self.last.lock().unwrap() = Some(decision);
        }
    }

    /// Asks the other replicas for the decided blocks after [`Node::last`]. After one round trip, the timer [`FETCHED`]
    /// fires, once for all calls so far. This needs [`crate::declare_asks_for_blocks`].
    pub fn fetch_blocks(&self) {
        self.act(json!({"do": "fetch"}));
    }

    /// Takes the answer to [`Node::fetch_blocks`]. It has fewer blocks or none if their holders are down or cut off.
    pub fn fetched(&self) -> Vec<Decision> {
        let mut blocks = std::mem::take(&mut *self.fetched.lock().unwrap());
        blocks.retain(|block| !self.has_decided(block.height));
        blocks
    }

    /// Reports the engine's round. It does no harm to repeat it.
    pub fn round(&self, height: u64, round: u64) {
        self.act(json!({"do": "round", "height": height, "round": round}));
    }

    /// Reports that the engine has locked a block in this round. `None` unlocks it.
    pub fn lock(&self, height: u64, round: u64, value: Option<&str>) {
        self.act(json!({"do": "lock", "height": height, "round": round, "value": value}));
    }

    /// Writes to the engine's log. The entry is on disk before any later message leaves.
    pub fn append(&self, entry: &[u8]) {
        self.act(json!({"do": "append", "entry": Entry(entry.to_vec())}));
    }

    /// Writes to the engine's log without waiting for the disk, so a power cut can destroy the entry.
    pub fn append_without_sync(&self, entry: &[u8]) {
        self.act(json!({"do": "append", "entry": Entry(entry.to_vec()), "sync": false}));
    }

    /// Writes one value to disk, and empties the engine's log. [`Node::last`] stays.
    pub fn save(&self, state: &[u8]) {
        self.act(json!({"do": "save", "state": Entry(state.to_vec())}));
    }

    /// Stands in for a signature, and is much faster.
    pub fn sign(&self, data: &[u8]) -> u64 {
        signature(self.id, data)
    }

    /// Says whether that replica has signed the data.
    pub fn verify(&self, replica: usize, data: &[u8], signed: u64) -> bool {
        replica < self.n && signed == signature(replica, data)
    }

    fn answer_about_fields(&self, message: &Message, forgery: Option<Forgery>) {
        let action = fields::answer(self, message, forgery);
        self.pipe.lock().unwrap().answer_only(action);
    }

    fn has_decided(&self, height: u64) -> bool {
        let last = self.last.lock().unwrap();
        last.as_ref().is_some_and(|last| last.height >= height)
    }

    fn send_to(&self, to: Value, message: &Message) {
        self.act(json!({"do": "send", "to": to, "body": message.body()}));
        if let Some(value) = &message.vote {
            self.act(json!({
                "do": "vote",
                "type": message.kind,
                "height": message.height,
                "round": message.round,
                "value": value,
            }));
        }
    }

    fn act(&self, action: Value) {
        self.pipe.lock().unwrap().act(action);
    }
}

fn signature(replica: usize, data: &[u8]) -> u64 {
    crate::digest(&[b"key of replica", &(replica as u64).to_be_bytes(), data])
}

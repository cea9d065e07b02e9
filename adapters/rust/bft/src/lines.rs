//! The lines of JSON that bft and a replica exchange, as docs/reference/adapter-protocol.md describes them.

use crate::fields::{self, Forgery};
use crate::replay::Replay;
use base64::{Engine, prelude::BASE64_STANDARD};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Stdin, Write};
use std::os::fd::AsFd;
use std::process;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// What bft must know about the engine.
#[derive(Clone, Debug, Default)]
pub struct Declaration {
    /// The kinds of message that one decision needs, from the proposal to the vote that decides.
    /// If there are none, bft infers them.
    pub phases: &'static [&'static str],
    /// About how long the first round waits. Without it, bft measures that.
    pub timeout_ms: Option<u64>,
    /// The engine writes its votes with `Node::append`, so bft may restart correct replicas.
    pub survives_restarts: bool,
    /// The engine changes no `static` variables, so one process can serve many runs, which is faster.
    pub reuses_process: bool,
    /// The engine gets the blocks that it has missed from its peers, and wants no `Event::CatchUp`.
    pub fetches_blocks: bool,
    /// The engine weighs votes by `Node::stakes`.
    pub weighs_stakes: bool,
    /// The name and the summary of each lie that the adapter can tell.
    pub lies: &'static [(&'static str, &'static str)],
}

static NOT_TESTED: OnceLock<&[&str]> = OnceLock::new();

/// Lists what the adapter filters, repairs, replaces or never sends. A search that finds nothing prints it.
/// Call this once, before `serve`.
pub fn declare_not_tested(list: &'static [&'static str]) {
    NOT_TESTED.set(list).expect("the list is declared twice");
}

static ASKS_FOR_BLOCKS: AtomicBool = AtomicBool::new(false);
static DELIVERS_ONCE: AtomicBool = AtomicBool::new(false);

/// Says that the engine calls `Node::fetch_blocks` when it is behind, and wants no `Event::CatchUp`.
/// Call this before `serve`.
pub fn declare_asks_for_blocks() {
    ASKS_FOR_BLOCKS.store(true, Relaxed);
}

/// Makes it a violation to call `Node::decide` twice for one height, even across a restart. Call this before `serve`.
pub fn declare_delivers_once() {
    DELIVERS_ONCE.store(true, Relaxed);
}

impl Declaration {
    fn action(&self) -> Value {
        let mut uses = vec!["time", "pool"];
        if !self.fetches_blocks {
            uses.push("blocks");
        }
        let mut action = json!({
            "do": "declare",
            "tolerates": "lies",
            "uses": uses,
            "signs": true,
            "stakes": self.weighs_stakes,
            "restarts": self.survives_restarts,
            "resets": self.reuses_process,
            "asksForBlocks": ASKS_FOR_BLOCKS.load(Relaxed),
            "deliversOnce": DELIVERS_ONCE.load(Relaxed),
            "lies": BTreeMap::from_iter(self.lies.iter().copied()),
        });
        if !self.phases.is_empty() {
            action["phases"] = json!(self.phases);
        }
        if fields::are_declared() {
            action["fields"] = json!(true);
        }
        if let Some(list) = NOT_TESTED.get() {
            action["notTested"] = json!(list);
        }
        if let Some(ms) = self.timeout_ms {
            action["timeoutMs"] = json!(ms);
        }
        action
    }
}

/// One of the engine's messages. bft chooses its faults by everything but `data`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// Such as "proposal" or "prevote".
    #[serde(rename = "type")]
    pub kind: String,
    pub height: u64,
    pub round: u64,
    /// The hash of the block that the sender proposes or votes for, or "nil".
    /// A correct replica must not name two in messages of the same kind, height and round.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vote: Option<String>,
    /// The engine's own bytes.
    #[serde(serialize_with = "to_base64", deserialize_with = "from_base64")]
    pub data: Vec<u8>,
}

impl Message {
    /// The message as bft reads it.
    pub(crate) fn body(&self) -> Value {
        let mut body = json!(self);
        let links = LINKS_OF.get().and_then(|links_of| links_of(self));
        let ChainLinks { parent, certifies } = links.unwrap_or_default();
        for (name, hash) in [("parent", parent), ("certifies", certifies)] {
            if let Some(hash) = hash {
                body[name] = json!(hash);
            }
        }
        body
    }
}

/// The earlier blocks that a message names. Write both, and `Message::vote`, as the whole hash in lower-case
/// hexadecimal digits, so that bft finds them among the fields.
#[derive(Clone, Debug, Default)]
pub struct ChainLinks {
    /// The parent of the proposed block.
    pub parent: Option<String>,
    /// The block whose certificate the message carries.
    pub certifies: Option<String>,
}

static LINKS_OF: OnceLock<fn(&Message) -> Option<ChainLinks>> = OnceLock::new();

/// Lets bft attack a chain of blocks (docs/engines/adapters.md). `links_of` gets each message that the replica sends,
/// including lies. Call this once, before `serve`.
pub fn declare_chain(links_of: fn(&Message) -> Option<ChainLinks>) {
    LINKS_OF.set(links_of).expect("the chain is declared twice");
}

/// A decided block.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Decision {
    pub height: u64,
    /// The block's hash. If it differs between correct replicas, that is a fork.
    pub value: String,
    /// These come from the pool. bft executes each of them once, even if it is in several blocks.
    pub requests: Vec<String>,
    /// Whatever a replica needs to go on after this height.
    #[serde(serialize_with = "to_base64", deserialize_with = "from_base64")]
    pub block: Vec<u8>,
}

/// An entry of the engine's log.
#[derive(Serialize, Deserialize)]
pub struct Entry(
    #[serde(serialize_with = "to_base64", deserialize_with = "from_base64")] pub Vec<u8>,
);

fn to_base64<S: Serializer>(data: &[u8], to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(&BASE64_STANDARD.encode(data))
}

fn from_base64<'a, D: Deserializer<'a>>(from: D) -> Result<Vec<u8>, D::Error> {
    let text = String::deserialize(from)?;
    BASE64_STANDARD
        .decode(text)
        .map_err(serde::de::Error::custom)
}

#[derive(Deserialize)]
pub struct Init {
    pub id: usize,
    pub n: usize,
    pub f: usize,
    pub stakes: Option<Vec<u64>>,
    pub seed: Option<u64>,
    pub saved: Option<Entry>,
    #[serde(default)]
    pub appended: Vec<Entry>,
    pub decided: Option<Decision>,
}

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Input {
    Init(Init),
    Request {
        id: String,
        op: String,
    },
    Message {
        from: usize,
        body: Message,
    },
    Timer {
        name: String,
    },
    Block(Decision),
    Blocks {
        blocks: Vec<Decision>,
    },
    Show {
        body: Message,
    },
    Forge {
        body: Message,
        #[serde(flatten)]
        forgery: Forgery,
    },
    Lie {
        name: String,
        to: Value,
        body: Message,
    },
}

#[derive(Deserialize)]
struct Line {
    #[serde(default)]
    now: f64,
    #[serde(default)]
    pool: Vec<String>,
    #[serde(flatten)]
    input: Input,
}

/// Standard input and output. It answers each line when the next one is wanted.
pub struct Pipe {
    input: BufReader<Stdin>,
    output: File,
    replay: Replay,
    /// The answer to the current line. `None` between two runs.
    actions: Option<Vec<Value>>,
    /// The `init` that has ended the current run.
    next_run: Option<Line>,
    pub now: u64,
    pub pool: Vec<String>,
}

impl Pipe {
    /// Keeps standard output for the answers. Whoever else prints, even in C, writes to standard error.
    pub fn open() -> Self {
        let output = io::stdout().as_fd().try_clone_to_owned();
        // SAFETY: both descriptors are open, and stay open.
        unsafe { libc::dup2(libc::STDERR_FILENO, libc::STDOUT_FILENO) };
        Self {
            input: BufReader::new(io::stdin()),
            output: output.expect("standard output is closed").into(),
            replay: Replay::default(),
            actions: None,
            next_run: None,
            now: 0,
            pool: Vec::new(),
        }
    }

    /// What an engine does while it is dropped belongs to no run, and is ignored.
    pub fn act(&mut self, action: Value) {
        if let Some(actions) = &mut self.actions {
            actions.push(action);
        }
    }

    /// Discards whatever else the replica has done for the current line.
    pub fn answer_only(&mut self, action: Option<Value>) {
        self.actions = Some(Vec::from_iter(action));
    }

    pub fn read_init(&mut self, declaration: &Declaration) -> Init {
        let line = self.next_run.take().unwrap_or_else(|| self.exchange());
        #[cfg(target_os = "linux")]
        crate::clock::begin_run(line.now as u64);
        let Input::Init(init) = self.begin(line) else {
            panic!("the adapter has returned too early; call node.next() until it returns None");
        };
        self.act(declaration.action());
        init
    }

    /// Returns `None` when the run is over.
    pub fn read(&mut self) -> Option<Input> {
        let line = self.next_run.take().unwrap_or_else(|| self.exchange());
        if let Input::Init(_) = line.input {
            self.next_run = Some(line);
            return None;
        }
        Some(self.begin(line))
    }

    fn begin(&mut self, line: Line) -> Input {
        self.actions = Some(Vec::new());
        self.now = line.now as u64;
        self.pool = line.pool;
        #[cfg(target_os = "linux")]
        crate::clock::set(self.now);
        line.input
    }

    fn exchange(&mut self) -> Line {
        #[cfg(target_os = "linux")]
        crate::limits::end_event();
        if let Some(actions) = self.actions.take() {
            self.replay.compare(&actions);
            let mut answer = crate::encode(&actions);
            answer.push(b'\n');
            if self.output.write_all(&answer).is_err() {
                self.replay.exit();
            }
        }
        let mut text = String::new();
        if self.input.read_line(&mut text).unwrap_or(0) == 0 {
            self.replay.exit();
        }
        self.replay.note(&text);
        serde_json::from_str(&text).unwrap_or_else(|error| {
            eprintln!("This line is not from bft ({error}); try: bft sim run --protocol ./replica");
            process::exit(2);
        })
    }
}

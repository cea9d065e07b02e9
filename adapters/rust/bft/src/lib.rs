//! Speaks with bft. You need not change this crate. docs/engines/rust.md explains how to use it.
//!
//! `main` calls [`serve`]. Each start of a replica gets a [`Node`], and calls [`Node::next`] in a loop.

#[cfg(target_os = "linux")]
mod clock;
mod fields;
#[cfg(target_os = "linux")]
mod limits;
mod lines;
mod node;
mod replay;
#[cfg(target_os = "linux")]
mod system;

pub use fields::declare_fields;
pub use lines::{
    ChainLinks, Decision, Declaration, Message, declare_asks_for_blocks, declare_chain,
    declare_delivers_once, declare_not_tested,
};
pub use node::{Event, FETCHED, Node};

use serde::{Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};
use std::sync::{Arc, Mutex};
use std::{panic, process, thread};

const STACK_BYTES: usize = 16 << 20;

/// Calls `run` for each start of a replica. It must return when [`Node::next`] returns `None`.
///
/// Call this first in `main`: from here on, what is printed goes to standard error.
pub fn serve(declaration: Declaration, run: impl Fn(Node) + Sync) -> ! {
    let pipe = Arc::new(Mutex::new(lines::Pipe::open()));
    exit_on_panic();
    #[cfg(target_os = "linux")]
    limits::watch_process();
    loop {
        let init = pipe.lock().unwrap().read_init(&declaration);
        // Without a seed, bft only wants to read the declaration.
        let Some(seed) = init.seed else { continue };
        #[cfg(target_os = "linux")]
        system::seed(seed);
        let node = Node::new(init, seed, pipe.clone());
        // A new thread has new thread-local variables: the keys of HashMap, and the generator of rand.
        thread::scope(|scope| {
            let replica = thread::Builder::new()
                .name("replica".into())
                .stack_size(STACK_BYTES)
                .spawn_scoped(scope, || {
                    #[cfg(target_os = "linux")]
                    limits::enter_replica_thread();
                    run(node)
                });
            replica.expect("no thread").join().expect("a panic exits");
        });
    }
}

/// An async runtime catches the panics of its tasks. bft would then see a stall, and not its cause.
fn exit_on_panic() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if fields::forgives_panics() {
            // The usual hook can print a backtrace, which is too slow for a search.
            return eprintln!("{panic}");
        }
        print(panic);
        process::exit(101);
    }));
}

/// A hash that is short enough to read in a trace.
pub fn hash(data: &[u8]) -> String {
    format!("{:012x}", digest(&[data]) >> 16)
}

fn digest(parts: &[&[u8]]) -> u64 {
    let sum = parts.iter().fold(Sha256::new(), Sha256::chain_update);
    u64::from_be_bytes(sum.finalize()[..8].try_into().unwrap())
}

/// Encodes a value as JSON.
pub fn encode(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("the value has no encoding in JSON")
}

/// The reverse of [`encode`].
pub fn decode<T: DeserializeOwned>(data: &[u8]) -> Option<T> {
    serde_json::from_slice(data).ok()
}

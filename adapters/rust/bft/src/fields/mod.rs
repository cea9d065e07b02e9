//! Answers the lines `show` and `forge`, with which bft invents lies (docs/engines/lies.md).
//!
//! A search sends more of these lines than its replay, so an answer must leave no trace in the replica. The adapter's
//! functions therefore run in a new thread, which has its own keys for `HashMap` and its own generator of rand.
//! Afterwards, the clocks and the system's random numbers are put back. Changes to `static` variables are not undone.

mod from_tree;
mod to_tree;

use crate::{Message, Node};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::OnceLock;
use std::thread;

/// What a `forge` line asks for.
#[derive(Deserialize)]
pub struct Forgery {
    fields: Value,
    #[serde(default)]
    sign: bool,
}

type Answerer = dyn Fn(&Node, &Message, Option<Forgery>) -> Option<Value> + Send + Sync;

static ANSWERER: OnceLock<Box<Answerer>> = OnceLock::new();

thread_local! {
    static FORGIVES_PANICS: Cell<bool> = const { Cell::new(false) };
}

/// Lets bft invent lies by changing the fields of a `T`. Call this once, before `serve`.
///
/// - `unpack` decodes a message. Don't validate it, because that is the job of the receiver's engine.
/// - `resign` brings the hashes in a changed value up to date, and signs it with this replica's key and no other.
/// - `pack` encodes such a value, in which any field can be empty.
///
/// Only a liar gets these calls, and a panic in them is no finding. If `resign` panics, the value is sent as it is.
/// If another function panics, the lie is not told.
pub fn declare_fields<T: Serialize + DeserializeOwned + 'static>(
    unpack: fn(&Message) -> Option<T>,
    resign: fn(&mut T, &Node),
    pack: fn(&T, &Node) -> Message,
) {
    if cfg!(panic = "abort") {
        panic!("declare_fields must catch panics; remove panic = \"abort\" from Cargo.toml");
    }
    let answerer = move |node: &Node, message: &Message, forgery| {
        let truth = attempt("unpack", message, || Ok(unpack(message))).flatten();
        let Some(Forgery { fields, sign }) = forgery else {
            let value = truth?;
            let tree = attempt("show", message, || {
                to_tree::tree_of(&value, needs_text(&value))
            })?;
            return Some(json!({"do": "fields", "fields": tree}));
        };
        let mut value = attempt("forge", message, || forged(truth, fields))?;
        if sign {
            attempt("sign", message, || {
                resign(&mut value, node);
                Ok(())
            });
        }
        let body = attempt("pack", message, || Ok(pack(&value, node).body()))?;
        Some(json!({"do": "send", "to": "all", "body": body}))
    };
    let is_first = ANSWERER.set(Box::new(answerer)).is_ok();
    assert!(is_first, "the fields are declared twice");
}

/// A hash is best shown as bytes. But under `flatten`, `tag` and `untagged`, serde reads only its form for humans.
fn needs_text<T: Serialize + DeserializeOwned>(value: &T) -> bool {
    let rebuilt = |is_readable| {
        let shape = to_tree::shape_of(value, is_readable)?;
        from_tree::value_of::<T>(to_tree::tree_of(value, is_readable)?, &shape, is_readable)
    };
    rebuilt(false).is_err() && rebuilt(true).is_ok()
}

fn forged<T: Serialize + DeserializeOwned>(truth: Option<T>, tree: Value) -> serde_json::Result<T> {
    let is_readable = truth.as_ref().is_some_and(needs_text);
    from_tree::value_of(tree, &to_tree::shape_of(&truth, is_readable)?, is_readable)
}

pub fn are_declared() -> bool {
    ANSWERER.get().is_some()
}

pub fn forgives_panics() -> bool {
    FORGIVES_PANICS.get()
}

/// The action that answers `forge`, or `show` if there is no forgery.
pub fn answer(node: &Node, message: &Message, forgery: Option<Forgery>) -> Option<Value> {
    let answerer = ANSWERER.get()?;
    let work = || answerer(node, message, forgery);
    #[cfg(target_os = "linux")]
    let work = || {
        crate::limits::enter_fields_thread();
        crate::clock::rewound_after(|| crate::system::with_separate_draws(work))
    };
    thread::scope(|scope| {
        let thread = thread::Builder::new()
            .name("fields".into())
            .stack_size(crate::STACK_BYTES);
        let running = thread.spawn_scoped(scope, || {
            FORGIVES_PANICS.set(true);
            work()
        });
        running.expect("no thread").join().ok()?
    })
}

/// Logs an error or a panic.
fn attempt<T>(
    verb: &str,
    message: &Message,
    work: impl FnOnce() -> serde_json::Result<T>,
) -> Option<T> {
    let cause = match catch_unwind(AssertUnwindSafe(work)) {
        Ok(Ok(result)) => return Some(result),
        Ok(Err(error)) => error.to_string(),
        Err(_) => "see the panic above".into(),
    };
    eprintln!("the adapter can't {verb} this {}: {cause}", message.kind);
    None
}

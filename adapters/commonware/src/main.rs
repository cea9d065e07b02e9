//! Runs commonware's Simplex in the simulator of bft: its voter, batcher, resolver and journal.

mod application;
mod blocked;
mod chain;
mod disk;
mod fields;
mod lies;
mod network;
mod not_tested;
mod runtime;
mod signatures;
mod statement;
mod version;

use application::Application;
use bft::{Declaration, Event, Node};
use chain::Chain;
use commonware_consensus::types::View;
use commonware_runtime::Spawner;
use fields::Fields;
use network::{Channel, Network};
use runtime::Runtime;
use signatures::Signatures;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tracing_subscriber::filter::LevelFilter;

const LEADER_TIMEOUT: Duration = Duration::from_millis(300);
const CERTIFICATION_TIMEOUT: Duration = Duration::from_millis(400);
const RETRY_TIMEOUT: Duration = Duration::from_millis(600);
const FETCH_TIMEOUT: Duration = Duration::from_millis(300);

fn main() {
    let level = std::env::var("RUST_LOG").ok();
    let level = level.and_then(|level| level.parse().ok());
    tracing_subscriber::fmt()
        .with_max_level(level.unwrap_or(LevelFilter::WARN))
        .with_ansi(false)
        .with_target(false)
        .without_time()
        .init();
    let declaration = Declaration {
        // The leader's vote to notarize is its proposal.
        phases: &["notarize", "finalize"],
        timeout_ms: Some(CERTIFICATION_TIMEOUT.as_millis() as u64),
        survives_restarts: true,
        reuses_process: true,
        fetches_blocks: true,
        weighs_stakes: false,
        lies: lies::LIES,
    };
    bft::declare_not_tested(not_tested::NOT_TESTED);
    bft::declare_fields(Fields::unpack, Fields::resign, Fields::pack);
    bft::serve(declaration, run);
}

/// One start of one replica.
fn run(node: Node) {
    let mut runtime = Runtime::new(&node);
    let chain = Arc::new(Mutex::new(Chain::restore(&node)));
    let signatures = Signatures::new(&node);
    let application = Application::new(&node, runtime.context(), chain.clone());
    let mut network = Network::new(&node, chain.clone(), application.blocked.clone());
    let engine = version::engine(runtime.context(), signatures.clone(), application).start(
        network.open(Channel::Votes),
        network.open(Channel::Certificates),
        network.open(Channel::Resolver),
    );
    runtime.context().spawn(|_| async {
        let _ = engine.await;
        panic!("the engine has stopped");
    });
    runtime.run_until_idle();

    while let Some(event) = node.next() {
        match event {
            Event::Receive { from, message } => network.receive(from, &message),
            Event::Timer(name) if name == chain::TIMER => chain.lock().unwrap().ask_again(),
            Event::Timer(_) => runtime.timer_fired(),
            Event::Lie { name, honest } => {
                lies::tell(&node, &signatures, &chain.lock().unwrap(), &name, &honest);
                continue;
            }
            // The leader looks into the pool, and the chain fetches its own blocks.
            Event::Request(_) | Event::CatchUp(_) => continue,
        }
        runtime.run_until_idle();
    }
}

/// The height and the round under which bft knows a view.
/// Views never start again, and replicas can disagree on the height that a view is for.
fn place(view: View) -> (u64, u64) {
    (1, view.get().saturating_sub(1))
}

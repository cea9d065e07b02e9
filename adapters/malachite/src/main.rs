//! Runs Malachite's core in the simulator of bft. README.md says what is tested, and what is not.

mod certificate;
mod context;
mod host;
mod lies;
mod not_tested;
mod version;
mod wire;

use bft::{Declaration, Event, Node};
use consensus::tracing::Level;
use consensus::{Error, Input, State};
use context::{Chain, Height};
use host::Host;
use std::convert::Infallible;
use types::{Round, Value};
use wire::{Entry, Packet};

fn main() {
    let level = std::env::var("RUST_LOG")
        .ok()
        .and_then(|it| it.parse().ok());
    tracing_subscriber::fmt()
        .with_max_level(level.unwrap_or(Level::WARN))
        .with_target(false)
        .without_time()
        .init();
    let declaration = Declaration {
        phases: &["proposal", "prevote", "precommit"],
        timeout_ms: Some(host::PROPOSE_MS),
        survives_restarts: true,
        reuses_process: true,
        fetches_blocks: false,
        weighs_stakes: true,
        lies: lies::LIES,
    };
    bft::declare_not_tested(not_tested::NOT_TESTED);
    bft::declare_fields(Packet::unpack, Packet::resign, Packet::message);
    bft::serve(declaration, run);
}

fn run(node: Node) {
    let mut replica = Replica::recover(&node);
    replica.settle();
    while let Some(event) = node.next() {
        replica.handle(event);
        replica.settle();
    }
}

struct Replica {
    core: State<Chain>,
    host: Host,
    reported_lock: Option<(Round, String)>,
}

impl Replica {
    /// Starts the height after the last decision, and replays its write-ahead log.
    fn recover(node: &Node) -> Self {
        let height = next_height(node);
        let mut replica = Self {
            core: version::new_state(node, height),
            host: Host::new(node.clone(), height),
            reported_lock: None,
        };
        let log: Vec<_> = node
            .appended
            .iter()
            .filter(|data| !data.is_empty())
            .map(|data| bft::decode::<(Height, Entry)>(data).expect("the log is damaged"))
            .filter_map(|(at, entry)| (at == height).then(|| entry.into_input()))
            .collect();

        replica.process(version::start_height(node, height));
        replica.host.is_replaying = true;
        #[cfg(not(feature = "before-0-8"))]
        replica.core.index_wal_entries(&log);
        for input in log {
            replica.process(input);
        }
        #[cfg(not(feature = "before-0-8"))]
        replica.core.reset_entries_index();
        replica.host.is_replaying = false;
        replica
    }

    fn handle(&mut self, event: Event) {
        match event {
            // The proposer looks into the pool when it is its turn.
            Event::Request(_) => {}
            Event::Receive { message, .. } => {
                if let Some(packet) = Packet::unpack(&message) {
                    self.process(packet.into_input());
                }
            }
            Event::Timer(name) => {
                if let Some(input) = self.host.fire(&name) {
                    self.process(input);
                }
            }
            Event::CatchUp(decision) => self.host.decide(decision),
            Event::Lie { name, honest } => {
                let honest = Packet::unpack(&honest).expect("this replica has sent it");
                for packet in lies::tell(&self.host, &name, honest).unwrap_or_default() {
                    self.host.node.lie(&packet.message(&self.host.node));
                }
            }
        }
    }

    /// Goes on until the application has nothing more to tell the core.
    fn settle(&mut self) {
        loop {
            if self.host.has_decided {
                self.start_next_height();
            } else if let Some(input) = self.host.inputs.pop_front() {
                self.process(input);
            } else {
                return;
            }
        }
    }

    fn start_next_height(&mut self) {
        let node = self.host.node.clone();
        let height = next_height(&node);
        self.host.start_height(height);
        self.reported_lock = None;
        self.process(version::start_height(&node, height));
    }

    fn process(&mut self, input: Input<Chain>) {
        let result: Result<(), Error<Chain>> = consensus::process!(
            input: input,
            state: &mut self.core,
            metrics: &(),
            with: effect => Ok::<_, Infallible>(self.host.handle(effect))
        );
        match result {
            Err(error) if version::STOPS_AT_ERRORS => panic!("{error}"),
            Err(error) => eprintln!("{error}"),
            Ok(()) => {}
        }
        self.report_lock();
    }

    fn report_lock(&mut self) {
        let locked = self.core.driver.round_state().locked.as_ref();
        let lock = locked.map(|lock| (lock.round, lock.value.id()));
        if lock == self.reported_lock {
            return;
        }
        let (round, value) = lock.clone().unzip();
        let round = host::number(round.unwrap_or(self.core.round()));
        self.host
            .node
            .lock(self.host.height.0, round, value.as_deref());
        self.reported_lock = lock;
    }
}

fn next_height(node: &Node) -> Height {
    Height(node.last().map_or(1, |last| last.height + 1))
}

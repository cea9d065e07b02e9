//! Runs a BFT engine in the simulator of bft. docs/engines/rust.md explains each step.
//!
//! As it is, this adapter drives a stand-in, which has no lock, so bft finds a fork.
//! Add your engine to Cargo.toml, call it here, and delete stand_in.rs.

mod stand_in;

use bft::{Decision, Declaration, Event, Message, Node};
use serde::{Deserialize, Serialize};
use stand_in::{Block, Engine, Output, Phase, Statement};
use std::time::Duration;

/// Without a pause, empty blocks would take all the time of the search.
const BLOCK_TIME: Duration = Duration::from_millis(50);

fn main() {
    let declaration = Declaration {
        phases: &["proposal", "vote"],
        timeout_ms: Some(300),
        // Set this once the engine writes its votes with node.append, and reads node.appended.
        survives_restarts: false,
        // Clear this if the engine changes `static` variables.
        reuses_process: true,
        fetches_blocks: false,
        weighs_stakes: false,
        // bft invents most lies. This is an example of a lie that the adapter tells itself.
        lies: &[("other-value", "proposes or votes for another block")],
    };
    // With these three functions, bft can change any field of a liar's message.
    bft::declare_fields(unpack, resign, pack);
    bft::serve(declaration, run);
}

/// One start of one replica.
fn run(node: Node) {
    let mut engine = Engine::new(node.id, node.n, node.n - node.f);
    let height = node.last().map_or(1, |last| last.height + 1);
    carry_out(&node, engine.start_height(height));

    while let Some(event) = node.next() {
        let outputs = match event {
            // The leader looks into the pool when it is its turn.
            Event::Request(_) => continue,
            Event::Receive { message, .. } => match verified(&node, &message) {
                Some(statement) => engine.receive(statement),
                None => continue,
            },
            Event::Timer(name) if name == "block" => engine.propose(Block {
                // The two copies of a twin must propose different blocks.
                nonce: node.seed,
                requests: node.pool(),
            }),
            Event::Timer(_) => engine.time_out(),
            Event::CatchUp(decision) => {
                let next = decision.height + 1;
                node.decide(decision);
                engine.start_height(next)
            }
            Event::Lie { name, honest } => {
                if let Some(message) = lie(&node, &name, &honest) {
                    node.lie(&message);
                }
                continue;
            }
        };
        carry_out(&node, outputs);
    }
}

fn carry_out(node: &Node, outputs: Vec<Output>) {
    for output in outputs {
        match output {
            Output::Broadcast(statement) => node.broadcast(&signed(node, statement)),
            Output::NeedBlock => node.start_timer("block", BLOCK_TIME),
            Output::NewRound {
                height,
                round,
                timeout,
            } => {
                node.round(height, round);
                node.stop_timer("block");
                node.start_timer("round", timeout);
            }
            Output::Decide { height, block } => node.decide(Decision {
                height,
                value: bft::hash(&bft::encode(&block)),
                requests: block.requests,
                block: Vec::new(),
            }),
        }
    }
}

/// What replicas send.
#[derive(Serialize, Deserialize)]
struct Packet {
    statement: Statement,
    signature: u64,
}

fn unpack(message: &Message) -> Option<Packet> {
    let (statement, signature) = bft::decode(&message.data)?;
    Some(Packet {
        statement,
        signature,
    })
}

fn resign(packet: &mut Packet, node: &Node) {
    packet.statement.author = node.id;
    packet.signature = node.sign(&bft::encode(&packet.statement));
}

/// Encodes a packet, and tells bft what it is about.
fn pack(packet: &Packet, _: &Node) -> Message {
    let statement = &packet.statement;
    let kind = match statement.phase {
        Phase::Proposal => "proposal",
        Phase::Vote => "vote",
    };
    Message {
        kind: kind.into(),
        height: statement.height,
        round: statement.round,
        vote: Some(bft::hash(&bft::encode(&statement.block))),
        data: bft::encode(&(statement, packet.signature)),
    }
}

fn signed(node: &Node, statement: Statement) -> Message {
    let mut packet = Packet {
        statement,
        signature: 0,
    };
    resign(&mut packet, node);
    pack(&packet, node)
}

fn verified(node: &Node, message: &Message) -> Option<Statement> {
    let Packet {
        statement,
        signature,
    } = unpack(message)?;
    node.verify(statement.author, &bft::encode(&statement), signature)
        .then_some(statement)
}

/// Returns `None` if the lie doesn't fit this message.
fn lie(node: &Node, name: &str, honest: &Message) -> Option<Message> {
    let mut statement = verified(node, honest)?;
    match name {
        "other-value" => statement.block.nonce = statement.block.nonce.wrapping_add(1),
        _ => return None,
    }
    Some(signed(node, statement))
}

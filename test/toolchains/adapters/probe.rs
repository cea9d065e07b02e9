//! An engine that prints, walks through a map, draws random numbers, and reads the clock.
//! It reports what it has seen in the names of timers.

use bft::{ChainLinks, Declaration, Event, Message, Node};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashSet};
use std::time::{Duration, Instant};

#[derive(Serialize, Deserialize)]
struct Sample {
    name: String,
    view: u64,
    hash: [u8; 2],
    payload: Vec<u8>,
    signers: Vec<u16>,
    votes: BTreeMap<u32, bool>,
    proof: Option<Proof>,
    tagged: Option<Tagged>,
}

#[derive(Serialize, Deserialize)]
enum Proof {
    Nested(Box<Proof>),
    Genesis,
    Share(u32, i64),
    Timeout { view: u8 },
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "$type")]
enum Tagged {
    Seal {
        bytes: Vec<u8>,
        nonce: u64,
    },
    Peer {
        address: std::net::IpAddr,
        key: std::ffi::CString,
        name: String,
        flags: Vec<u8>,
    },
}

fn draw() -> String {
    let order = HashSet::<u8>::from_iter(0..20);
    format!("{order:?} {}", getrandom::u64().unwrap())
}

/// A sample's name says which of these three functions panics.
fn unpack(message: &Message) -> Option<Sample> {
    let sample: Sample = bft::decode(&message.data)?;
    assert_ne!(sample.name, "unpack");
    Some(sample)
}

fn resign(sample: &mut Sample, node: &Node) {
    assert_ne!(sample.name, "sign");
    sample.name = draw();
    std::thread::sleep(Duration::from_secs(5));
    node.start_timer("signed", Duration::ZERO);
}

fn pack(sample: &Sample, _: &Node) -> Message {
    assert_ne!(sample.name, "pack");
    Message {
        kind: "sample".into(),
        height: 1,
        round: 0,
        vote: None,
        data: bft::encode(sample),
    }
}

fn main() {
    bft::declare_fields(unpack, resign, pack);
    bft::declare_chain(|message| {
        Some(ChainLinks {
            parent: Some(unpack(message)?.name),
            certifies: None,
        })
    });
    bft::serve(Declaration::default(), |node| {
        let report = |seen: String| node.start_timer(&seen, Duration::ZERO);
        let began = Instant::now();
        println!("a line of the log");
        report(format!("{:?}", HashSet::<u8>::from_iter(0..20)));
        let mut bytes = [0; 11];
        old_getrandom::getrandom(&mut bytes).unwrap();
        report(format!("{bytes:?}"));
        getrandom::fill(&mut bytes).unwrap();
        report(format!("{bytes:?}"));
        while let Some(event) = node.next() {
            match event {
                Event::Timer(name) if name == "panic" => {
                    let _ = std::panic::catch_unwind(|| panic!("a task has failed"));
                }
                Event::Timer(name) if name == "draw" => report(draw()),
                _ => report(format!("{:?}", began.elapsed())),
            }
        }
    });
}

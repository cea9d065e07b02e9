//! The peers that the engine has blocked. Their messages are dropped, and the engine's don't reach them.

use crate::signatures::Key;
use commonware_utils::{NZUsize, channel::ring, ordered::Set};
use futures::{FutureExt, SinkExt};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

#[derive(Clone, Default)]
pub struct Blocked {
    peers: Arc<Mutex<BTreeSet<Key>>>,
    subscribers: Arc<Mutex<Vec<ring::Sender<Set<Key>>>>>,
}

impl Blocked {
    pub fn contains(&self, peer: &Key) -> bool {
        self.peers.lock().unwrap().contains(peer)
    }

    pub fn add(&self, peer: Key) {
        if self.peers.lock().unwrap().insert(peer) {
            self.publish();
        }
    }

    pub fn subscribe(&self) -> ring::Receiver<Set<Key>> {
        let (sender, receiver) = ring::channel(NZUsize!(1));
        self.subscribers.lock().unwrap().push(sender);
        self.publish();
        receiver
    }

    fn publish(&self) {
        let peers = Set::from_iter_dedup(self.peers.lock().unwrap().clone());
        for subscriber in self.subscribers.lock().unwrap().iter_mut() {
            // A ring never waits: it drops its oldest item.
            subscriber.send(peers.clone()).now_or_never();
        }
    }
}

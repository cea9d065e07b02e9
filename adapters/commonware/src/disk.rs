//! The files of the engine's journal, kept in the log of bft. A crash loses what was not synced.

use crate::{chain::Block, runtime::Context, version::BlobVersion};
use bft::Node;
use commonware_runtime::{Error, IoBufs, IoBufsMut, Storage};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex};

/// An entry of the log.
#[derive(Serialize, Deserialize)]
pub enum Entry {
    /// The file now consists of its first `kept` bytes and `tail`.
    Synced {
        name: Vec<u8>,
        kept: usize,
        tail: Vec<u8>,
    },
    Removed(Vec<u8>),
    Block(Block),
}

impl Entry {
    pub fn append(&self, node: &Node) {
        node.append(&bft::encode(self));
    }

    /// What the replica has written before this start.
    pub fn all(node: &Node) -> impl Iterator<Item = Self> {
        let entries = node.appended.iter();
        entries.map(|entry| bft::decode(entry).expect("this adapter has written the log"))
    }
}

/// The synced content of each file. Simplex uses one partition, with a file for each view.
#[derive(Clone)]
pub struct Disk {
    node: Node,
    files: Arc<Mutex<BTreeMap<Vec<u8>, Vec<u8>>>>,
}

impl Disk {
    pub fn restore(node: &Node) -> Self {
        let disk = Self {
            node: node.clone(),
            files: Arc::default(),
        };
        Entry::all(node).for_each(|entry| disk.apply(entry));
        disk
    }

    fn commit(&self, entry: Entry) {
        entry.append(&self.node);
        self.apply(entry);
    }

    fn apply(&self, entry: Entry) {
        let mut files = self.files.lock().unwrap();
        match entry {
            Entry::Synced { name, kept, tail } => {
                let content = files.entry(name).or_default();
                content.truncate(kept);
                content.extend(tail);
            }
            Entry::Removed(name) => drop(files.remove(&name)),
            Entry::Block(_) => {}
        }
    }

    fn content(&self, name: &[u8]) -> Vec<u8> {
        let files = self.files.lock().unwrap();
        files.get(name).cloned().unwrap_or_default()
    }
}

impl Storage for Context {
    type Blob = File;

    async fn open_versioned(
        &self,
        _: &str,
        name: &[u8],
        versions: RangeInclusive<BlobVersion>,
    ) -> Result<(File, u64, BlobVersion), Error> {
        let content = self.disk.content(name);
        let length = content.len() as u64;
        let file = File {
            disk: self.disk.clone(),
            name: name.to_vec(),
            content: Arc::new(Mutex::new(content)),
        };
        Ok((file, length, *versions.end()))
    }

    async fn remove(&self, _: &str, name: Option<&[u8]>) -> Result<(), Error> {
        let name = name.expect("Simplex never removes its whole journal");
        self.disk.commit(Entry::Removed(name.to_vec()));
        Ok(())
    }

    async fn scan(&self, _: &str) -> Result<Vec<Vec<u8>>, Error> {
        Ok(self.disk.files.lock().unwrap().keys().cloned().collect())
    }
}

/// An open file, with the writes that are not synced yet.
#[derive(Clone)]
pub struct File {
    disk: Disk,
    name: Vec<u8>,
    content: Arc<Mutex<Vec<u8>>>,
}

impl File {
    pub fn read(&self, offset: u64, length: usize) -> Result<IoBufsMut, Error> {
        let content = self.content.lock().unwrap();
        let bytes = content.get(offset as usize..offset as usize + length);
        Ok(bytes.ok_or(Error::BlobInsufficientLength)?.to_vec().into())
    }

    pub fn write(&self, offset: u64, bytes: IoBufs) {
        overwrite(&mut self.content.lock().unwrap(), offset, bytes);
    }

    /// Syncs only these bytes, and no earlier write.
    pub fn write_synced(&self, offset: u64, bytes: IoBufs) {
        let mut synced = self.disk.content(&self.name);
        overwrite(&mut synced, offset, bytes.clone());
        self.store(&synced);
        self.write(offset, bytes);
    }

    pub fn set_length(&self, length: u64) {
        self.content.lock().unwrap().resize(length as usize, 0);
    }

    pub fn persist(&self) {
        self.store(&self.content.lock().unwrap());
    }

    fn store(&self, new: &[u8]) {
        let old = self.disk.content(&self.name);
        if old != new {
            let kept = old.iter().zip(new).take_while(|(a, b)| a == b).count();
            self.disk.commit(Entry::Synced {
                name: self.name.clone(),
                kept,
                tail: new[kept..].to_vec(),
            });
        }
    }
}

fn overwrite(content: &mut Vec<u8>, offset: u64, bytes: IoBufs) {
    let end = offset as usize + bytes.len();
    if content.len() < end {
        content.resize(end, 0);
    }
    content[offset as usize..end].copy_from_slice(bytes.coalesce().as_ref());
}

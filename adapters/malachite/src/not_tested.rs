//! What this adapter filters, repairs, replaces or never sends. README.md has the same list, with details.

pub const NOT_TESTED: &[&str] = &[
    "Malachite's actors: the adapter carries out each effect at once, so nothing waits in a mailbox or arrives during a recovery",
    "the network: nobody passes a message on, filters copies or scores peers, and messages are the adapter's JSON",
    "blocks that come apart from their proposal: each travels inside it, and the core gets it only after accepting that proposal",
    "the sync protocol: the simulator hands a replica that is behind the true decisions, and the core never sees their certificates",
    "the files of the write-ahead log: a power cut loses the last unsynced entries, but no entry is torn, and no write fails",
    "Malachite's checks of signatures and certificates: the adapter has its own, with stand-ins for signatures and hashes",
    "a real application: a block always takes 50 ms to build, is valid if it has the right height, and is stored at once when decided",
    "the time after a decision: the next height starts at once, no height is restarted, and evidence is ignored",
    "vote extensions, changes of validators, and nodes that don't vote",
    "other settings: only ProposalAndParts runs, proposers take turns whatever their stakes, and timeouts are the adapter's",
    "lies that are neither in lies.rs nor changes to a message's fields, such as malformed bytes, messages for the round nil, and floods",
];

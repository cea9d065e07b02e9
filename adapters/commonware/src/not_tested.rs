//! What this adapter filters, repairs, replaces or never sends. README.md has the same list, with details.

pub const NOT_TESTED: &[&str] = &[
    "commonware's runtime: tasks run on one thread in a fixed order, take no time, and are never aborted",
    "the network: it has no handshakes, priorities, rate limits or full queues, and every peer that is not blocked counts as connected",
    "peers that come back after the engine has blocked them: a peer is cut off at once, and until the replica restarts",
    "blocks that come apart from their proposal: each travels with its leader's vote, and the relay sends nothing",
    "marshal: the adapter stores blocks itself, never prunes them, and fetches them with its own messages",
    "real files: a sync takes no time and never fails, and a crash loses all unsynced writes, so none is torn",
    "commonware's signature schemes: the adapter builds and checks certificates, with stand-ins for keys, signatures and hashes",
    "a real application: a block takes 100 ms to build, only its view and parent are checked, and certification never fails",
    "stable or random leaders, pipelined handoffs, forwarding, other epochs, a start from a later floor, and nodes that don't vote",
    "other settings: timeouts are 300 ms to 2 s, 10 views are kept, and mailboxes, buffers and pages are small",
    "lies that are neither in lies.rs nor changes to the fields of a vote or certificate, such as malformed bytes, floods, false requests, and false answers with blocks",
];

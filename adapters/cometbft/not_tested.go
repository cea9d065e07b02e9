package main

// notTested is what this adapter filters, repairs, replaces or never sends. README.md has the same list, with details.
var notTested = []string{
	"the reactor: a stand-in sends each proposal and vote once to all, and passes messages on only when a peer asks",
	"some orders of messages: the adapter holds back some votes, and messages that come too early",
	"losses inside a bundle: a proposal travels with its block parts and earlier prevotes, and an answer to a peer is one message",
	"messages that a node would not send again: each answer repeats votes and block parts",
	"connections: no peer is disconnected or limited, and a message that fails ValidateBasic only ends its bundle",
	"block sync and state sync: the simulator hands a replica that is behind the true precommits and block parts",
	"the start of a node: consensus begins at once, and always tries to replay its log",
	"the files of the write-ahead log: no record is torn or repaired, and nothing is flushed in the background",
	"the databases and the handshake: a block and its state are saved in one step, and a restart applies the last block again",
	"privval: a stand-in has its rule against signing twice, never fails, and forgets its last signature when a height ends",
	"the mempool, evidence, RPC, indexers and other subscribers to events, and changes of validators or parameters",
	"a real application: this one has no state, answers at once, accepts all blocks, and extends votes with nothing",
	"the check of a block's time against the clock: it is off, whereas a node refuses a block that is 60 s or more ahead",
	"races between threads: one goroutine runs at a time, until it waits, and computing takes no time",
	"other settings: timeouts are 50 to 300 ms at first, empty blocks are made, and vote extensions are always on",
	"lies that bft doesn't invent and lies.go lacks, such as malformed bytes, floods, and lies in what a replica asks for",
}

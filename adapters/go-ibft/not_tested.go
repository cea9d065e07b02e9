package main

// notTested is what this adapter filters, repairs, replaces or never sends. README.md has the same list, with details.
var notTested = []string{
	"some lies about locks, and all others that bft doesn't invent and lies.go lacks, such as malformed bytes and floods",
	"gossip: nobody passes a message on or filters copies, no queue overflows, and lost messages are not sent again",
	"restarts of correct replicas: a real node comes back without its votes and its lock",
	"the syncer: the simulator hands a replica that is behind the true blocks, and nobody stores or checks the seals of a decided block",
	"real signatures, seals and hashes: these are stand-ins, and a proposal's hash always covers its round",
	"real blocks: one is valid if it has the right height, and building, signing and inserting never fail",
	"changes of validators, and Edge's choice of proposers: replicas take turns, whatever their stakes",
	"races between threads: one goroutine runs at a time, until it waits, and computing takes no time",
	"other settings: the first round takes 300 ms instead of 10 s, and is not extended by a block time",
}

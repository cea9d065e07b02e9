// Runs a BFT engine in the simulator of bft. docs/engines/adapters.md explains each step.
//
// As it is, this file contains a stand-in for an engine. That one has no lock, so bft finds a fork.
// Replace it with calls to your engine, and keep the names in the first part.
package main

import (
	"encoding/json"
	"sync"
	"time"
)

// Set this to true once the engine writes its votes with node.Append, and reads them from node.Appended.
const survivesRestarts = false

// bft invents most lies from Fields. This is an example of a lie that the adapter tells itself, in Lie.
var lies = map[string]string{
	"other-value": "proposes or votes for another block",
}

// Set Resets if no global variable of your engine changes in a run. That makes the search several times as fast.
func init() {
	searchHints = SearchHints{Phases: []string{"proposal", "vote"}, Timeout: 350 * time.Millisecond, Fields: true, Resets: false}
}

// start must return. Let the engine run in goroutines, with the timers of the package time.
func start(node *Node) Engine {
	a := &adapter{node: node}
	a.enter(node.Last().Height+1, 0)
	return a
}

// The stand-in looks into the pool when it is its turn.
func (a *adapter) Request(string) {}

func (a *adapter) Receive(from int, message Message) {
	var in signed
	if json.Unmarshal(message.Data, &in) == nil && a.node.Verify(in.From, JSON(in.Words), in.Signature) {
		a.step(in)
	}
}

func (a *adapter) CatchUp(block Decision) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.node.Decide(block)
	a.enter(block.Height+1, 0)
}

// With Fields, Resign and Pack, bft can change any field of a liar's message.
func (a *adapter) Fields(message Message) any {
	in := &signed{}
	if json.Unmarshal(message.Data, in) != nil {
		return nil
	}
	return in
}

func (a *adapter) Resign(fields any) {
	out := fields.(*signed)
	out.From, out.Signature = a.node.ID, a.node.Sign(JSON(out.Words))
}

// Pack encodes a message, and tells bft what it is about.
func (a *adapter) Pack(fields any) Message {
	w := fields.(*signed).Words
	message := Message{Type: w.Type, Height: w.Height, Round: w.Round, Data: JSON(fields)}
	if w.Type != "timeout" {
		message.Vote = Hash(JSON(w.Block))
	}
	return message
}

func (a *adapter) Lie(name string, honest Message) []Message {
	var in signed
	if json.Unmarshal(honest.Data, &in) != nil || in.Words.Type == "timeout" {
		return nil
	}
	in.Words.Block.Nonce++
	return []Message{a.message(in.Words)}
}

// message signs what the engine says.
func (a *adapter) message(w words) Message {
	out := &signed{Words: w}
	a.Resign(out)
	return a.Pack(out)
}

// The rest is the stand-in: a leader proposes, all vote, and a quorum of votes decides.

type block struct {
	Nonce    uint64 // makes the blocks of two replicas differ, even if they have the same requests
	Requests []string
}

type words struct {
	Type          string
	Height, Round uint64
	Block         block
}

type signed struct {
	Words     words
	From      int
	Signature []byte
}

type adapter struct {
	node          *Node
	mutex         sync.Mutex
	height, round uint64
	hasVoted      bool
	voters        map[string]map[int]bool
	timer         *time.Timer
}

func (a *adapter) leader() int { return int(a.height+a.round) % a.node.N }

func (a *adapter) say(kind string, b block) {
	a.node.Broadcast(a.message(words{kind, a.height, a.round, b}))
}

func (a *adapter) enter(height, round uint64) {
	a.height, a.round, a.hasVoted, a.voters = height, round, false, map[string]map[int]bool{}
	a.node.Round(height, round)
	if a.timer != nil {
		a.timer.Stop()
	}
	a.timer = time.AfterFunc(50*time.Millisecond, func() {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		if a.leader() == a.node.ID {
			a.say("proposal", block{a.node.Seed, a.node.Pool()})
		}
		a.timer = time.AfterFunc(300*time.Millisecond<<round, func() {
			a.mutex.Lock()
			defer a.mutex.Unlock()
			a.say("timeout", block{})
			a.enter(height, round+1)
		})
	})
}

func (a *adapter) step(in signed) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	w, hash := in.Words, Hash(JSON(in.Words.Block))
	switch {
	case w.Height != a.height || w.Round != a.round:
	case w.Type == "proposal" && in.From == a.leader() && !a.hasVoted:
		a.hasVoted = true
		a.say("vote", w.Block)
	case w.Type == "vote":
		if a.voters[hash] == nil {
			a.voters[hash] = map[int]bool{}
		}
		a.voters[hash][in.From] = true
		if len(a.voters[hash]) >= a.node.N-a.node.F {
			a.node.Decide(Decision{Height: w.Height, Value: hash, Requests: w.Block.Requests})
			a.enter(w.Height+1, 0)
		}
	}
}

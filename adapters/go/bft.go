// This file speaks with bft. You need not change it: your part is adapter.go.

package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"slices"
	"sync"
	"testing/synctest"
	"time"
)

// Engine is what adapter.go implements. Each call has a goroutine of its own, so it may block.
type Engine interface {
	// Request says that a client has sent a request. It is in the pool, unless it has been executed.
	Request(request string)
	// Receive hands over a message. from is true, but the content can be a lie.
	Receive(from int, message Message)
	// CatchUp hands over the next block, which others have decided. Pass it to Decide, and move the engine on.
	CatchUp(block Decision)
}

// OwnLies is for an adapter that tells lies of its own, and lists them in the variable lies. Most adapters implement
// only MessageFields, so that bft invents the lies.
type OwnLies interface {
	// Lie returns what to send instead of one of the engine's messages, or nil to tell the truth.
	Lie(name string, honest Message) []Message
}

// SearchHints make the search faster and wider. All are optional. Set searchHints in an init function.
type SearchHints struct {
	// Phases are the types of the messages that a decision needs, from the proposal to the vote that decides.
	Phases []string
	// Timeout is about how long the first round waits.
	Timeout time.Duration
	// Resets lets one process serve many runs, with a call of start for each. No global variable may carry over what
	// has happened. The old engine is left waiting for ever; if it has a method Release(), that can free its memory.
	Resets bool
	// Stakes says that the engine weighs votes by Node.Stake.
	Stakes bool
	// Fields says that the adapter implements MessageFields.
	Fields bool
	// AsksForBlocks says that the engine calls Node.FetchBlocks when it is behind. bft then never calls CatchUp.
	AsksForBlocks bool
	// DeliversOnce makes it a violation to call Node.Decide twice for one height, even across a restart.
	DeliversOnce bool
	// NotTested lists what the adapter filters, repairs, replaces or never sends. A search that finds nothing prints it.
	NotTested []string
}

var searchHints SearchHints

// Message is one of the engine's messages. bft reads everything but Data.
type Message struct {
	Type   string `json:"type"`
	Height uint64 `json:"height"`
	Round  uint64 `json:"round"`
	// Vote names the block that this message proposes or votes for, if there is one.
	// A correct replica must not name two blocks in messages of the same type, height and round.
	Vote string `json:"vote,omitempty"`
	// In a chain, Parent is the parent of a proposed block, and Certifies is the block whose certificate the message
	// carries. Write both, and Vote, as the whole hash in hexadecimal digits, so that bft finds them among the fields.
	Parent    string `json:"parent,omitempty"`
	Certifies string `json:"certifies,omitempty"`
	Data      []byte `json:"data"`
}

// Decision is a decided block.
type Decision struct {
	Height uint64 `json:"height"`
	// Value must be the same at all correct replicas. Usually, it is the block's hash.
	Value string `json:"value"`
	// Requests come from the pool. bft executes each of them once, even if it is in several blocks.
	Requests []string `json:"requests"`
	// Block is whatever a replica needs to go on after this height.
	Block []byte `json:"block"`
}

// Node is one replica. All its methods can be called from any goroutine.
type Node struct {
	// F is how many of the N replicas can be faulty; with stakes, how much stake.
	ID, N, F int
	// Seed is different for each replica, each start, and each copy of a twin.
	Seed uint64
	// Appended is what Append has written before a restart.
	Appended [][]byte

	mutex   sync.Mutex
	stakes  []int64
	last    Decision
	pool    []string
	actions []action
	fetches []chan []Decision
}

type action map[string]any

func (n *Node) do(each action) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.actions = append(n.actions, each)
}

// Stake returns the voting power of a replica. It is 1, unless SearchHints.Stakes is set.
func (n *Node) Stake(replica int) int64 {
	if n.stakes == nil {
		return 1
	}
	return n.stakes[replica]
}

// Pool returns the requests that this replica has heard of and not executed.
func (n *Node) Pool() []string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return slices.Clone(n.pool)
}

// Last returns the latest decision, even after a restart. Before the first one, all its fields are zero.
func (n *Node) Last() Decision {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.last
}

// Broadcast sends a message to all replicas, including this one.
func (n *Node) Broadcast(message Message) { n.send("all", message) }

// SendToOthers sends a message to all replicas but this one.
func (n *Node) SendToOthers(message Message) {
	others := []int{}
	for replica := range n.N {
		if replica != n.ID {
			others = append(others, replica)
		}
	}
	n.send(others, message)
}

// Send sends a message to one replica.
func (n *Node) Send(to int, message Message) { n.send(to, message) }

func (n *Node) send(to any, m Message) {
	n.do(action{"do": "send", "to": to, "body": m})
	if m.Vote != "" {
		n.do(action{"do": "vote", "type": m.Type, "height": m.Height, "round": m.Round, "value": m.Vote})
	}
}

// Decide reports a decision, writes it to disk, and executes its requests.
func (n *Node) Decide(d Decision) {
	n.do(action{"do": "decide", "height": d.Height, "value": d.Value, "requests": d.Requests, "block": d.Block})
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.last = d
	n.pool = slices.DeleteFunc(n.pool, func(each string) bool { return slices.Contains(d.Requests, each) })
}

// FetchBlocks asks the other replicas for the decided blocks after Last, and waits for one round trip. It returns fewer
// blocks or none if their holders are down or cut off. Pass each to Decide, unless the engine has delivered it by then.
// It needs SearchHints.AsksForBlocks. Within start, call it only from another goroutine, and don't wait for that one.
func (n *Node) FetchBlocks() []Decision {
	answer := make(chan []Decision, 1)
	n.mutex.Lock()
	n.fetches = append(n.fetches, answer)
	n.mutex.Unlock()
	n.do(action{"do": "fetch"})
	return slices.DeleteFunc(<-answer, n.hasDecided)
}

func (n *Node) answerFetches(blocks []Decision) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, answer := range n.fetches {
		answer <- slices.Clone(blocks)
	}
	n.fetches = nil
}

func (n *Node) hasDecided(block Decision) bool {
	last := n.Last()
	return last.Value != "" && block.Height <= last.Height
}

// Round reports the engine's round. It does no harm to repeat it.
func (n *Node) Round(height, round uint64) {
	n.do(action{"do": "round", "height": height, "round": round})
}

// Lock reports that the engine has locked a value in this round. "" unlocks it.
func (n *Node) Lock(height, round uint64, value string) {
	lock := action{"do": "lock", "height": height, "round": round, "value": value}
	if value == "" {
		lock["value"] = nil
	}
	n.do(lock)
}

// Append writes to the engine's log. The entry is on disk before any later message leaves.
func (n *Node) Append(entry []byte) { n.do(action{"do": "append", "entry": entry}) }

// ClearLog deletes what Append has written.
func (n *Node) ClearLog() { n.do(action{"do": "save", "state": 0}) }

// Sign stands in for a signature, and is a hundred times as fast. Liars must not call it in the name of others.
func (n *Node) Sign(data []byte) []byte { return signature(n.ID, data) }

// Verify says whether this replica has signed the data.
func (n *Node) Verify(replica int, data, signed []byte) bool {
	return replica >= 0 && replica < n.N && hmac.Equal(signed, signature(replica, data))
}

func signature(replica int, data []byte) []byte {
	sum := sha256.Sum256(append(fmt.Appendf(nil, "key of replica %d:", replica), data...))
	return sum[:8]
}

// Hash is short enough to read in a trace.
func Hash(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:6])
}

// JSON encodes a value that is known to have an encoding.
func JSON(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}

// A line from bft. Each type of line has only some of these fields.
type line struct {
	Type string
	Now  int64
	Pool []string
	// only in saved inputs
	Recorded json.RawMessage
	// init
	ID       any // a number here, and a text in a request
	N, F     int
	Stakes   []int64
	Seed     *uint64
	Appended [][]byte
	Decided  Decision
	Faulty   bool
	// request, message
	Op   string
	From any
	Body Message
	// lie
	Name string
	To   []int
	// forge
	Fields json.RawMessage
	Sign   bool
	// block
	Decision
	// blocks
	Blocks []Decision
}

// build.sh replaces these. Without it, the engine's timers are looked at every 20 ms, and runs don't repeat.
var (
	nextTimer   = func() time.Duration { return 20 * time.Millisecond }
	seedRuntime = func(uint64) {}
	moveClock   = time.Sleep
	beginRun    func() bool
)

func (h SearchHints) declare() action {
	all := action{"do": "declare", "tolerates": "lies", "uses": []string{"time", "pool", "blocks"},
		"signs": true, "restarts": survivesRestarts, "lies": lies, "resets": h.Resets, "stakes": h.Stakes, "fields": h.Fields,
		"asksForBlocks": h.AsksForBlocks, "deliversOnce": h.DeliversOnce}
	if len(h.Phases) > 0 {
		all["phases"] = h.Phases
	}
	if bftCoverage != nil {
		all["uses"] = append(all["uses"].([]string), "role")
	}
	if len(h.NotTested) > 0 {
		all["notTested"] = h.NotTested
	}
	if h.Timeout > 0 {
		all["timeoutMs"] = h.Timeout.Milliseconds()
	}
	return all
}

// serve runs one replica, from its init line to the next one.
func serve(bft *bftPipe) {
	first := bft.current
	if first.Seed == nil { // bft only wants to read the declaration
		bft.answer([]action{searchHints.declare()})
		bft.read()
		return
	}
	node := &Node{ID: int(first.ID.(float64)), N: first.N, F: first.F, Seed: *first.Seed,
		Appended: first.Appended, stakes: first.Stakes, last: first.Decided}
	seeds, began := mathrand.NewPCG(node.Seed, 0), time.Now()
	var engine Engine
	var alarm time.Time
	for ; engine == nil || bft.current.Type != "init"; bft.read() {
		in := bft.current
		node.pool, node.actions = in.Pool, []action{}
		synctest.Wait()
		isAboutLie := in.Type == "lie" || in.Type == "show" || in.Type == "forge"
		if isAboutLie { // so a lie doesn't change which numbers the engine or another lie draws afterwards
			seedRuntime(node.Seed)
		} else {
			seedRuntime(seeds.Uint64())
			// This fires the engine's timers that are due.
			moveClock(time.Until(began.Add(time.Duration(in.Now) * time.Millisecond)))
			synctest.Wait()
		}
		if in.Type == "init" {
			node.do(searchHints.declare())
			engine = start(node)
			requireDeclaredMethods(engine)
		} else {
			in.handTo(engine, node)
		}
		synctest.Wait()

		if wait := min(nextTimer(), time.Hour); !isAboutLie && (in.Type == "timer" || time.Now().Add(wait) != alarm) {
			alarm = time.Now().Add(wait)
			node.do(action{"do": "timer", "name": "engine", "ms": max(1, (wait + time.Millisecond - 1).Milliseconds())})
		}
		bft.answer(node.actions)
	}
	if old, ok := engine.(interface{ Release() }); ok {
		go old.Release()
		synctest.Wait()
	}
}

// requireDeclaredMethods stops every replica at once. Otherwise, only liars would fail, which bft ignores.
func requireDeclaredMethods(engine Engine) {
	_, hasFields := engine.(MessageFields)
	_, hasLies := engine.(OwnLies)
	if searchHints.Fields && !hasFields {
		panic("searchHints.Fields is set, but the adapter lacks a method of MessageFields in bft_fields.go")
	}
	if len(lies) > 0 && !hasLies {
		panic("the adapter lists lies, but lacks the method Lie")
	}
}

func (in line) handTo(engine Engine, node *Node) {
	switch in.Type {
	case "request":
		go engine.Request(fmt.Sprint(in.ID, " ", in.Op))
	case "message":
		go engine.Receive(int(in.From.(float64)), in.Body)
	case "block":
		if !node.hasDecided(in.Decision) {
			go engine.CatchUp(in.Decision)
		}
	case "blocks":
		node.answerFetches(in.Blocks)
	case "show", "forge":
		in.handToFields(engine.(MessageFields), node)
	case "lie":
		for _, lie := range engine.(OwnLies).Lie(in.Name, in.Body) {
			node.do(action{"do": "send", "to": in.To, "body": lie})
		}
	}
}

// Runs an engine with chained blocks, such as HotStuff, in the simulator of bft. docs/engines/adapters.md explains it.
//
// The folder engine has a toy. Replace the calls to it with calls to your engine.
package main

import (
	"encoding/json"

	"replica/engine"
)

// Set this to true once the engine writes its votes with node.Append, and reads them from node.Appended.
const survivesRestarts = false

// bft invents the lies, from Fields, Resign and Pack.
var lies map[string]string

// Unset Resets if a global variable of your engine changes in a run.
func init() {
	searchHints = SearchHints{Phases: []string{"proposal", "vote"}, Timeout: engine.ViewTimeout, Fields: true, Resets: true}
}

type adapter struct {
	node    *Node
	replica *engine.Replica
	view    uint64
	// invented are the false blocks that this replica has signed as a liar. Its engine doesn't know them.
	invented map[string]*engine.Block
}

func start(node *Node) Engine {
	a := &adapter{node: node, invented: map[string]*engine.Block{}}
	a.replica = engine.Start(node.ID, node.N, a)
	return a
}

// The engine looks into the pool when it leads.
func (a *adapter) Request(string) {}

// CatchUp brings only decided blocks. A chained engine also needs undecided ones, so it fetches all from its peers.
func (a *adapter) CatchUp(Decision) {}

func (a *adapter) Receive(from int, message Message) {
	switch packet := decode(message); {
	case packet == nil:
	case a.invented[packet.Fetch] != nil:
		a.Send(from, &engine.Packet{Fetched: a.invented[packet.Fetch]})
	default:
		a.replica.Receive(from, packet)
	}
}

func decode(message Message) (packet *engine.Packet) {
	if json.Unmarshal(message.Data, &packet) != nil {
		return nil
	}
	return packet
}

func (a *adapter) Fields(message Message) any { return decode(message) }

func (a *adapter) Resign(fields any) {
	packet := fields.(*engine.Packet)
	packet.Sign(a.node.ID, a.node.Sign)
	if p := packet.Proposal; p != nil {
		a.invented[p.Block.Hash()] = &p.Block
	}
}

// Pack encodes a packet, and tells bft what it is about. Views never begin anew, so they are the rounds of height 1.
func (a *adapter) Pack(fields any) Message {
	m := Message{Type: "fetch", Height: 1, Round: a.view, Data: JSON(fields)}
	switch p := fields.(*engine.Packet); {
	case p.Proposal != nil:
		block := p.Proposal.Block
		m.Type, m.Round, m.Vote = "proposal", block.View, block.Hash()
		m.Parent, m.Certifies = block.Certificate.Block, block.Certificate.Block
	case p.Vote != nil:
		m.Type, m.Round, m.Vote = "vote", p.Vote.View, p.Vote.Block
	case p.Timeout != nil:
		m.Type, m.Round, m.Certifies = "timeout", p.Timeout.View, p.Timeout.Lock.Block
	case p.Fetched != nil:
		m.Type = "fetched"
	}
	return m
}

// The rest is the engine's Host.

func (a *adapter) Send(to int, packet *engine.Packet) {
	if to == engine.Everybody {
		a.node.Broadcast(a.Pack(packet))
	} else {
		a.node.Send(to, a.Pack(packet))
	}
}

func (a *adapter) Sign(data []byte) []byte { return a.node.Sign(data) }

func (a *adapter) Verify(signer int, data, signature []byte) bool {
	return a.node.Verify(signer, data, signature)
}

// Payload can be empty. A block commits only once others extend it, so a leader must propose even without requests.
func (a *adapter) Payload() (uint64, []string) { return a.node.Seed, a.node.Pool() }

func (a *adapter) Entered(view uint64) {
	a.view = view
	a.node.Round(1, view)
}

// Commit counts the blocks, because views can have gaps.
func (a *adapter) Commit(block *engine.Block) {
	a.node.Decide(Decision{Height: a.node.Last().Height + 1, Value: block.Hash(), Requests: block.Requests})
}

// Runs etcd's raft as a replica in the simulator of bft.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A line that the program reads. Each type of line has only some of these fields.
type line struct {
	Type     string
	ID       any // this replica's number in "init", and the request's name in "request"
	N        int
	Seed     int64
	Appended []record
	Executed []string
	Body     message
}

// What the engine wants to have on disk, one record after the other.
type record struct {
	Hard    pb.HardState
	Entries []pb.Entry
}

// The engine's own message. Its type is a number, but with a name, people can read it in charts.
type message struct {
	Type string `json:"type"`
	pb.Message
}

type action map[string]any

type replica struct {
	node     *raft.RawNode
	disk     *raft.MemoryStorage
	executed map[string]bool
	actions  []action
}

func (r *replica) do(each action) { r.actions = append(r.actions, each) }

func (r *replica) tickLater() { r.do(action{"do": "timer", "name": "tick", "ms": 50}) }

func start(in line) *replica {
	seed(in.Seed)
	r := &replica{disk: raft.NewMemoryStorage(), executed: map[string]bool{}}
	r.do(action{"do": "declare", "tolerates": "crashes", "notTested": notTested})
	r.tickLater()

	// The log begins after an entry that all replicas have, which names the members.
	var first pb.Snapshot
	first.Metadata.Index, first.Metadata.Term = 1, 1
	for id := 1; id <= in.N; id++ {
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, uint64(id))
	}
	must(r.disk.ApplySnapshot(first))
	for _, each := range in.Appended {
		r.remember(each)
	}
	for _, id := range in.Executed {
		r.executed[id] = true
	}

	var err error
	r.node, err = raft.NewRawNode(&raft.Config{
		ID: uint64(in.ID.(float64)) + 1, Storage: r.disk, // the engine counts from 1
		ElectionTick: 10, HeartbeatTick: 2, PreVote: true, CheckQuorum: true,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64,
		DisableProposalForwarding: true, // clients ask all replicas
		Logger:                    &raft.DefaultLogger{Logger: log.New(os.Stderr, "", 0)},
	})
	must(err)
	return r
}

func (r *replica) remember(each record) {
	if !raft.IsEmptyHardState(each.Hard) {
		must(r.disk.SetHardState(each.Hard))
	}
	must(r.disk.Append(each.Entries))
}

func (r *replica) read(in line, text []byte) {
	switch in.Type {
	case "timer":
		r.node.Tick()
		r.tickLater()
	case "request":
		_ = r.node.Propose(text) // without a leader, this fails, and the client asks again
	case "message":
		in.Body.Message.Type = pb.MessageType(pb.MessageType_value[in.Body.Type])
		_ = r.node.Step(in.Body.Message)
	}
}

func (r *replica) loop() {
	for r.node.HasReady() {
		ready := r.node.Ready()
		// Save
		if each := (record{ready.HardState, ready.Entries}); !raft.IsEmptyHardState(each.Hard) || len(each.Entries) > 0 {
			r.remember(each)
			r.do(action{"do": "append", "entry": each, "sync": ready.MustSync})
		}
		// Send
		for _, each := range ready.Messages {
			r.do(action{"do": "send", "to": each.To - 1, "body": message{each.Type.String(), each}})
		}
		// Apply
		for _, each := range ready.CommittedEntries {
			r.execute(each.Data)
		}
		r.node.Advance(ready)
	}
}

// A request can be in the log twice, because clients ask again if they get no answer.
func (r *replica) execute(request json.RawMessage) {
	if len(request) == 0 {
		return // each leader begins with an empty entry
	}
	var in line
	must(json.Unmarshal(request, &in))
	if id := in.ID.(string); !r.executed[id] {
		r.executed[id] = true
		r.do(action{"do": "execute", "request": request})
	}
}

func main() {
	var r *replica
	input := bufio.NewReader(os.Stdin)
	for {
		text, err := input.ReadBytes('\n')
		if err != nil {
			return
		}
		var in line
		must(json.Unmarshal(text, &in))
		if in.Type == "init" {
			r = start(in)
		} else {
			r.read(in, text)
		}
		r.loop()
		must(json.NewEncoder(os.Stdout).Encode(r.actions))
		r.actions = []action{}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// notTested is what this adapter filters, repairs, replaces or never sends.
var notTested = []string{
	"snapshots, compaction, changes of members, learners and transfers of leadership",
	"ReadIndex and leases: reads go through the log",
	"forwarded proposals: clients ask all replicas, and the adapter filters requests that are in the log twice",
	"the server's store and its limits: bft executes the requests, and none is refused for its size or because applying lags behind",
	"the server's concurrency: the adapter saves, sends and applies in this order, after each single input",
	"the transport: messages are JSON, no peer is reported as unreachable, and errors of Step and Propose are ignored",
	"the files of the log and the database: state and entries are saved as one record, which is never torn",
	"other settings: PreVote and CheckQuorum are on, a tick takes 50 ms, and no ticks are skipped at a start",
}

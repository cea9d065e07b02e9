// Runs go-ibft, the IBFT 2.0 engine of Polygon Edge, in the simulator of bft.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"os"
	"strings"
	"time"

	"github.com/0xPolygon/go-ibft/core"
	"github.com/0xPolygon/go-ibft/messages"
	ibft "github.com/0xPolygon/go-ibft/messages/proto"
	"google.golang.org/protobuf/proto"
)

const (
	survivesRestarts = false // the engine writes nothing to disk
	roundTimeout     = 300 * time.Millisecond
	insertionTime    = 50 * time.Millisecond
)

func init() {
	searchHints = SearchHints{Phases: []string{"preprepare", "prepare", "commit"}, Timeout: roundTimeout, Resets: true, Stakes: true}
	searchHints.Fields, searchHints.NotTested = true, notTested
}

type block struct {
	Height, Round, Nonce uint64
	Requests             []string
}

// adapter is the engine's Backend, Transport and Logger.
type adapter struct {
	node   *Node
	engine *core.IBFT
	height uint64
	// endHeight ends the engine's work on this height, and endAll for good.
	endHeight, endAll context.CancelFunc
	// heard are the latest messages, from which lies are made.
	heard []*message
}

func start(node *Node) Engine {
	a := &adapter{node: node}
	a.engine = core.NewIBFT(a, a, a)
	setTimeout(a.engine, roundTimeout)
	var all, height context.Context
	all, a.endAll = context.WithCancel(context.Background())
	go func() {
		for all.Err() == nil {
			height, a.endHeight = context.WithCancel(all)
			a.height = node.Last().Height + 1
			a.engine.RunSequence(height, a.height)
			a.endHeight()
		}
	}()
	return a
}

func (a *adapter) Release()       { a.endAll() }
func (a *adapter) Request(string) {}

func (a *adapter) Receive(_ int, in Message) {
	if m := decode(in); m != nil {
		a.remember(m)
		a.engine.AddMessage(m)
	}
}

func (a *adapter) CatchUp(decided Decision) {
	a.node.Decide(decided)
	a.endHeight()
}

func (a *adapter) Multicast(m *message) {
	out := encode(m)
	if m.Type == ibft.MessageType_COMMIT {
		a.node.Lock(out.Height, out.Round, out.Vote)
	}
	a.node.Broadcast(out)
}

// Blocks

func (a *adapter) BuildProposal(view *ibft.View) []byte {
	return JSON(block{view.Height, view.Round, a.node.Seed, a.node.Pool()})
}

func (a *adapter) IsValidProposal(raw []byte) bool {
	var b block
	return json.Unmarshal(raw, &b) == nil && b.Height == a.height
}

func (a *adapter) InsertProposal(proposal *ibft.Proposal, _ []*messages.CommittedSeal) {
	var b block
	if json.Unmarshal(proposal.RawProposal, &b) != nil || b.Height != a.height {
		panic("the engine has decided an invalid block")
	}
	a.node.Decide(Decision{Height: a.height, Value: Hash(proposal.RawProposal), Requests: b.Requests})
	time.Sleep(insertionTime)
}

// proposalHash covers the block and the round, as the engine demands. encode reads the block from it.
func proposalHash(raw []byte, round uint64) []byte {
	return fmt.Appendf(nil, "%s %d", Hash(raw), round)
}

func (a *adapter) IsValidProposalHash(proposal *ibft.Proposal, hash []byte) bool {
	return proposal != nil && bytes.Equal(hash, proposalHash(proposal.RawProposal, proposal.Round))
}

// Validators. An address is one byte: the number of the replica.

func (a *adapter) ID() []byte { return []byte{byte(a.node.ID)} }

func (a *adapter) proposer(height, round uint64) []byte {
	return []byte{byte((height + round) % uint64(a.node.N))}
}

func (a *adapter) IsProposer(id []byte, height, round uint64) bool {
	return bytes.Equal(id, a.proposer(height, round))
}

func (a *adapter) GetVotingPowers(uint64) (map[string]*big.Int, error) {
	powers := map[string]*big.Int{}
	for replica := range byte(a.node.N) {
		powers[string([]byte{replica})] = big.NewInt(a.node.Stake(int(replica)))
	}
	return powers, nil
}

func (a *adapter) IsValidValidator(m *message) bool {
	return len(m.GetFrom()) == 1 && a.node.Verify(int(m.From[0]), must(m.PayloadNoSig()), m.Signature)
}

func (a *adapter) IsValidCommittedSeal(hash []byte, seal *messages.CommittedSeal) bool {
	return seal != nil && len(seal.Signer) == 1 && a.node.Verify(int(seal.Signer[0]), hash, seal.Signature)
}

// Messages

func (a *adapter) sign(m *message) *message {
	m.From = a.ID()
	m.Signature = a.node.Sign(must(m.PayloadNoSig()))
	return m
}

func (a *adapter) BuildPrePrepareMessage(raw []byte, proof *ibft.RoundChangeCertificate, view *ibft.View) *message {
	data := &ibft.PrePrepareMessage{
		Proposal:     &ibft.Proposal{RawProposal: raw, Round: view.Round},
		ProposalHash: proposalHash(raw, view.Round),
		Certificate:  proof,
	}
	return a.sign(&message{View: view, Type: ibft.MessageType_PREPREPARE, Payload: &preprepare{PreprepareData: data}})
}

func (a *adapter) BuildPrepareMessage(hash []byte, view *ibft.View) *message {
	data := &ibft.PrepareMessage{ProposalHash: hash}
	return a.sign(&message{View: view, Type: ibft.MessageType_PREPARE, Payload: &prepare{PrepareData: data}})
}

func (a *adapter) BuildCommitMessage(hash []byte, view *ibft.View) *message {
	data := &ibft.CommitMessage{ProposalHash: hash, CommittedSeal: a.node.Sign(hash)}
	return a.sign(&message{View: view, Type: ibft.MessageType_COMMIT, Payload: &commit{CommitData: data}})
}

func (a *adapter) BuildRoundChangeMessage(locked *ibft.Proposal, proof *ibft.PreparedCertificate, view *ibft.View) *message {
	data := &ibft.RoundChangeMessage{LastPreparedProposal: locked, LatestPreparedCertificate: proof}
	return a.sign(&message{View: view, Type: ibft.MessageType_ROUND_CHANGE, Payload: &roundChange{RoundChangeData: data}})
}

// hashIn returns the hash that a message proposes or votes for, or nil.
func hashIn(m *message) []byte {
	switch m.Type {
	case ibft.MessageType_PREPREPARE:
		return m.GetPreprepareData().GetProposalHash()
	case ibft.MessageType_PREPARE:
		return m.GetPrepareData().GetProposalHash()
	}
	return m.GetCommitData().GetProposalHash()
}

func encode(m *message) Message {
	kind := strings.ReplaceAll(strings.ToLower(m.Type.String()), "_", "-")
	vote, _, _ := strings.Cut(string(hashIn(m)), " ")
	return Message{Type: kind, Height: m.View.GetHeight(), Round: m.View.GetRound(), Vote: vote, Data: must(proto.Marshal(m))}
}

func decode(in Message) *message {
	m := &message{}
	if proto.Unmarshal(in.Data, m) != nil {
		return nil
	}
	return m
}

// The engine's log

// Info learns of rounds from the log, because older versions don't call RoundStarts.
func (a *adapter) Info(text string, values ...any) {
	if text == "round started" {
		a.node.Round(a.height, values[1].(uint64))
	}
}

func (a *adapter) Error(text string, values ...any)   { fmt.Fprintln(os.Stderr, text, values) }
func (a *adapter) Debug(string, ...any)               {}
func (a *adapter) RoundStarts(*ibft.View) error       { return nil }
func (a *adapter) SequenceCancelled(*ibft.View) error { return nil }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

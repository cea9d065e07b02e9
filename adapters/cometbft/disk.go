// What a node keeps in files is on the simulated disk: the write-ahead log, the last signature, and the last block.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto"
	statewire "github.com/cometbft/cometbft/proto/tendermint/state"
	typeswire "github.com/cometbft/cometbft/proto/tendermint/types"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
	"github.com/golang/snappy"
)

// The first byte of an entry says who has written it.
const (
	byEngine byte = iota
	byBlockStore
	bySigner
)

// wal has the engine's records of the current height. A crash destroys those that the engine has not synced.
type wal struct {
	node     *Node
	gossip   *gossip
	unsynced [][]byte
}

func (w *wal) append(m consensus.WALMessage) {
	if _, isStep := m.(types.EventDataRoundState); isStep { // a replay only prints these
		return
	}
	var record bytes.Buffer
	check(consensus.NewWALEncoder(&record).Encode(&consensus.TimedWALMessage{Time: time.Now(), Msg: m}))
	w.unsynced = append(w.unsynced, append([]byte{byEngine}, snappy.Encode(nil, record.Bytes())...))
}

func (w *wal) Write(m consensus.WALMessage) error {
	w.append(m)
	w.publishOwn(m)
	return nil
}

func (w *wal) WriteSync(m consensus.WALMessage) error {
	if _, isEnd := m.(consensus.EndHeightMessage); isEnd {
		w.unsynced = nil
		w.node.ClearLog()
		return nil
	}
	w.append(m)
	check(w.FlushAndSync())
	w.publishOwn(m)
	return nil
}

// publishOwn sends what the engine says. It writes that to the log as an input without a peer.
func (w *wal) publishOwn(m consensus.WALMessage) {
	if input := must(consensus.WALToProto(m)).GetMsgInfo(); input != nil && input.PeerID == "" {
		w.gossip.publish(must(consensus.MsgFromProto(must(input.Msg.Unwrap()))))
	}
}

func (w *wal) FlushAndSync() error {
	for _, entry := range w.unsynced {
		w.node.Append(entry)
	}
	w.unsynced = nil
	return nil
}

func (w *wal) SearchForEndHeight(height int64, _ *consensus.WALSearchOptions) (io.ReadCloser, bool, error) {
	if uint64(height) != w.node.Last().Height {
		return nil, false, nil
	}
	var records []io.Reader
	for _, entry := range w.node.Appended {
		switch entry[0] {
		case byEngine:
			records = append(records, bytes.NewReader(must(snappy.Decode(nil, entry[1:]))))
		case byBlockStore:
			if bytes.Equal(entry[1:], JSON(height)) { // the block was saved, but the engine has not ended its height in the log
				return nil, false, nil
			}
		}
	}
	return io.NopCloser(io.MultiReader(records...)), true, nil
}

func (*wal) Start() error { return nil }
func (*wal) Stop() error  { return nil }
func (*wal) Wait()        {}

// signer has the rule of privval.FilePV: it signs nothing for an earlier step, and only the same again for the last one.
type signer struct {
	types.MockPV
	node *Node
	last signed
}

type signed struct {
	Step    []int64 // height, round, and 0 for a proposal or the type of a vote
	Content []byte
	Time    time.Time
}

func newSigner(node *Node, key crypto.PrivKey) *signer {
	s := &signer{MockPV: types.MockPV{PrivKey: key}, node: node}
	for _, entry := range node.Appended {
		if entry[0] == bySigner {
			check(json.Unmarshal(entry[1:], &s.last))
		}
	}
	return s
}

func (s *signer) allow(next signed) error {
	if order := slices.Compare(next.Step, s.last.Step); order > 0 {
		s.last = next
		s.node.Append(append([]byte{bySigner}, JSON(next)...))
	} else if order < 0 || !bytes.Equal(next.Content, s.last.Content) {
		return errors.New("this key has signed something else, or something later")
	}
	return nil
}

func (s *signer) SignVote(chain string, v *typeswire.Vote) error {
	if err := s.allow(signed{[]int64{v.Height, int64(v.Round), int64(v.Type)}, JSON(v.BlockID), v.Timestamp}); err != nil {
		return err
	}
	v.Timestamp = s.last.Time
	return s.MockPV.SignVote(chain, v)
}

func (s *signer) SignProposal(chain string, p *typeswire.Proposal) error {
	if err := s.allow(signed{[]int64{p.Height, int64(p.Round), 0}, JSON([]any{p.BlockID, p.PolRound}), p.Timestamp}); err != nil {
		return err
	}
	p.Timestamp = s.last.Time
	return s.MockPV.SignProposal(chain, p)
}

// stateStore and blockStore implement only the methods that consensus calls.
type stateStore struct {
	sm.Store
	latest sm.State
}

func (s *stateStore) Save(state sm.State) error {
	s.latest = state
	return nil
}

func (s *stateStore) LoadValidators(int64) (*types.ValidatorSet, error) {
	return s.latest.Validators, nil
}

func (*stateStore) SaveFinalizeBlockResponse(int64, *abci.ResponseFinalizeBlock) error { return nil }

type blockStore struct {
	sm.BlockStore
	node   *Node
	states *stateStore
	commit *types.ExtendedCommit
}

// stored is the content of Decision.Block.
type stored struct {
	StateBefore, Commit []byte
	// Proof is a packet with the precommits and the parts.
	Proof []byte
}

func storedIn(decided Decision) (s stored) {
	check(json.Unmarshal(decided.Block, &s))
	return s
}

func (b *blockStore) SaveBlockWithExtendedCommit(block *types.Block, parts *types.PartSet, commit *types.ExtendedCommit) {
	b.commit = commit
	proof := packet{&consensus.VoteSetMaj23Message{Height: commit.Height, Round: commit.Round, Type: typeswire.PrecommitType, BlockID: commit.BlockID}}
	for index, signature := range commit.ExtendedSignatures {
		if signature.BlockIDFlag != types.BlockIDFlagAbsent {
			proof = append(proof, &consensus.VoteMessage{Vote: commit.GetExtendedVote(int32(index))})
		}
	}
	decided := Decision{Height: uint64(block.Height), Value: blockName(block.Hash()), Block: JSON(stored{
		StateBefore: b.states.latest.Bytes(),
		Commit:      must(commit.ToProto().Marshal()),
		Proof:       proof.withParts(commit.Height, commit.Round, parts).pack(),
	})}
	for _, request := range requestsIn(block) {
		decided.Requests = append(decided.Requests, string(request))
	}
	b.node.Append(append([]byte{byBlockStore}, JSON(block.Height)...))
	b.node.Decide(decided)
}

// restore applies the last block again, as a node does in its handshake with the application.
func (b *blockStore) restore(executor *sm.BlockExecutor) {
	if b.Height() == 0 {
		return
	}
	last := storedIn(b.node.Last())
	var state statewire.State
	var commit typeswire.ExtendedCommit
	check(state.Unmarshal(last.StateBefore))
	check(commit.Unmarshal(last.Commit))
	b.commit = must(types.ExtendedCommitFromProto(&commit))
	must(executor.ApplyVerifiedBlock(*must(sm.FromProto(&state)), b.commit.BlockID, unpack(last.Proof).block()))
}

func (b *blockStore) Height() int64                                       { return int64(b.node.Last().Height) }
func (b *blockStore) LoadBlockExtendedCommit(int64) *types.ExtendedCommit { return b.commit }
func (*blockStore) LoadBlockMeta(int64) *types.BlockMeta                  { return nil }

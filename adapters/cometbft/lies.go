package main

import (
	"slices"
	"strings"
	"time"

	"github.com/cometbft/cometbft/consensus"
	typeswire "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

var lies = map[string]string{
	"other-value":     "proposes or votes for another block",
	"false-lock":      "proposes another block, claims that it had a quorum in the last round, and votes for it",
	"invalid-block":   "proposes a block with a wrong hash of the application",
	"short-commit":    "proposes a block that shows only one precommit for the last one",
	"usurp":           "proposes although it doesn't lead",
	"part-index":      "sends a block's parts with their indexes swapped",
	"part-bytes":      "sends a block's parts with one byte changed",
	"vote-anyway":     "votes for the proposed block instead of nil",
	"vote-nil":        "votes for nil instead of a block",
	"vote-again":      "sends its vote three times, with different times",
	"impersonate":     "also votes in the names of the others, with its own signature",
	"next-round":      "votes in the next round",
	"validator-index": "votes with the index of another validator, and with one that nobody has",
	"early-time":      "dates its vote back by a year",
	"late-time":       "dates its vote forward by a year",
	"extension":       "changes the extension of its vote after signing it",
}

func (a *adapter) Lie(name string, honest Message) (told []Message) {
	if honest.Type == "status" || honest.Type == "gossip" {
		return nil
	}
	var all []packet
	switch p := unpack(honest.Data); m := p[0].(type) {
	case *consensus.ProposalMessage:
		all = a.falseProposals(name, m.Proposal, p)
	case *consensus.VoteMessage:
		all = a.falseVotes(name, *m.Vote)
	}
	for _, lie := range all {
		told = append(told, lie.message())
	}
	return told
}

func (a *adapter) falseProposals(name string, proposal *types.Proposal, honest packet) []packet {
	block, lockRound := honest.block(), proposal.POLRound
	switch {
	case name == "other-value":
		block = otherBlock(block)
	case name == "false-lock" && proposal.Round > 0:
		block, lockRound = otherBlock(block), proposal.Round-1
	case name == "invalid-block":
		block.AppHash = []byte("wrong")
	case name == "short-commit" && block.Height > 1:
		last := block.LastCommit
		for index := range last.Signatures[1:] {
			last.Signatures[index] = types.NewCommitSigAbsent()
		}
		block.LastCommit = &types.Commit{Height: last.Height, Round: last.Round, BlockID: last.BlockID, Signatures: last.Signatures}
		block.LastCommitHash = nil
	case strings.HasPrefix(name, "part-"):
		return spoilParts(name, honest)
	default:
		return nil
	}
	return []packet{a.propose(block, proposal.Round, lockRound)}
}

func spoilParts(name string, p packet) []packet {
	for _, m := range p {
		switch m, isPart := m.(*consensus.BlockPartMessage); {
		case !isPart:
		case name == "part-bytes":
			m.Part.Bytes[0]++
		case m.Part.Proof.Total == 1:
			return nil
		default:
			m.Part.Index ^= 1
		}
	}
	return []packet{p}
}

func (a *adapter) falseVotes(name string, vote types.Vote) (all []packet) {
	block := a.engine.ProposalBlock
	hasBlock := block != nil && block.Height == vote.Height
	switch {
	case hasBlock && (name == "other-value" || name == "false-lock" && vote.Round > 0):
		vote.BlockID, _ = identify(otherBlock(block))
	case hasBlock && strings.HasPrefix(name, "part-"): // any peer can pass parts on
		_, parts := identify(block)
		return spoilParts(name, a.vote(vote).withParts(vote.Height, vote.Round, parts))
	case hasBlock && name == "usurp":
		return []packet{a.vote(vote), a.propose(otherBlock(block), vote.Round+1, -1)}
	case hasBlock && name == "vote-anyway" && vote.BlockID.IsZero():
		vote.BlockID, _ = identify(block)
	case name == "vote-nil" && !vote.BlockID.IsZero():
		vote.BlockID = types.BlockID{}
	case name == "vote-again":
		for range 2 {
			all = append(all, a.vote(vote))
			vote.Timestamp = vote.Timestamp.Add(time.Millisecond)
		}
	case name == "impersonate":
		for index, validator := range a.engine.Validators.Validators {
			vote.ValidatorIndex, vote.ValidatorAddress = int32(index), validator.Address
			all = append(all, a.vote(vote))
		}
		return all
	case name == "next-round":
		vote.Round++
	case name == "validator-index":
		vote.ValidatorIndex = (vote.ValidatorIndex + 1) % int32(a.node.N)
		all = append(all, a.vote(vote))
		vote.ValidatorIndex = int32(a.node.N)
	case name == "early-time":
		vote.Timestamp = vote.Timestamp.AddDate(-1, 0, 0)
	case name == "late-time":
		vote.Timestamp = vote.Timestamp.AddDate(1, 0, 0)
	case name == "extension" && vote.Type == typeswire.PrecommitType:
		vote.Extension = []byte("unsigned")
		return []packet{{&consensus.VoteMessage{Vote: &vote}}}
	default:
		return nil
	}
	return append(all, a.vote(vote))
}

// otherBlock is the same for all liars, so that they support each other.
func otherBlock(honest *types.Block) *types.Block {
	var number types.Tx
	if len(honest.Txs) > 0 {
		number = honest.Txs[0]
	}
	txs := slices.Concat(types.Txs{number.Hash()}, requestsIn(honest))
	other := &types.Block{Header: honest.Header, Data: types.Data{Txs: txs}, LastCommit: honest.LastCommit}
	other.DataHash = nil // Hash fills it in
	return other
}

func identify(block *types.Block) (types.BlockID, *types.PartSet) {
	hash := block.Hash()
	parts := must(block.MakePartSet(types.BlockPartSizeBytes))
	return types.BlockID{Hash: hash, PartSetHeader: parts.Header()}, parts
}

func (a *adapter) propose(block *types.Block, round, lockRound int32) packet {
	id, parts := identify(block)
	proposal := types.NewProposal(block.Height, round, lockRound, id)
	proposal.Signature = must(a.key.Sign(types.ProposalSignBytes(chainID, proposal.ToProto())))
	return packet{&consensus.ProposalMessage{Proposal: proposal}}.withParts(block.Height, round, parts)
}

func (a *adapter) vote(vote types.Vote) packet {
	signed := vote.ToProto()
	check(types.MockPV{PrivKey: a.key}.SignVote(chainID, signed))
	return packet{&consensus.VoteMessage{Vote: must(types.VoteFromProto(signed))}}
}

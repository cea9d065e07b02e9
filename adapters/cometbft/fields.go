// Shows packets to bft, which invents lies by changing their fields.

package main

import (
	"bytes"
	"crypto/sha256"

	"github.com/cometbft/cometbft/p2p"
	wire "github.com/cometbft/cometbft/proto/tendermint/consensus"
	typeswire "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// shownPacket sorts the wire messages of a packet by type, so that a field has the same name in every packet.
type shownPacket struct {
	Proposal *typeswire.Proposal
	// Vote is the sender's own vote, whereas Votes are passed on.
	Vote       *typeswire.Vote
	Majorities []wire.VoteSetMaj23
	Votes      []*typeswire.Vote
	Parts      []wire.BlockPart
	// Block is decoded from a proposal's parts. If a lie changes the block, Resign makes new parts.
	Block *typeswire.Block

	original      Message
	originalBlock []byte
}

func (a *adapter) Fields(in Message) any {
	if in.Type == "status" {
		return nil
	}
	shown := &shownPacket{original: in}
	for m := range wireMessagesIn(in.Data) {
		switch m := m.Sum.(type) {
		case *wire.Message_Proposal:
			shown.Proposal = &m.Proposal.Proposal
		case *wire.Message_VoteSetMaj23:
			shown.Majorities = append(shown.Majorities, *m.VoteSetMaj23)
		case *wire.Message_Vote:
			shown.Votes = append(shown.Votes, m.Vote.Vote)
		case *wire.Message_BlockPart:
			part := &m.BlockPart.Part
			shown.originalBlock = append(shown.originalBlock, part.Bytes...)
			part.Bytes = a.abbreviations.shorten(part.Bytes)
			shown.Parts = append(shown.Parts, *m.BlockPart)
		}
	}
	if isVote := in.Type == "prevote" || in.Type == "precommit"; isVote && len(shown.Votes) > 0 {
		shown.Vote, shown.Votes = shown.Votes[0], shown.Votes[1:]
	}
	if block := new(typeswire.Block); in.Type == "proposal" && block.Unmarshal(shown.originalBlock) == nil {
		for index, tx := range block.Data.Txs {
			block.Data.Txs[index] = a.abbreviations.shorten(tx)
		}
		shown.Block = block
	}
	return shown
}

// Resign leaves the signatures of other replicas on the messages that the liar passes on.
func (a *adapter) Resign(fields any) {
	shown := fields.(*shownPacket)
	key, address := types.MockPV{PrivKey: a.key}, a.key.PubKey().Address()
	if shown.Proposal != nil && shown.original.Type != "gossip" {
		if shown.Block != nil {
			a.proposeChangedBlock(shown)
		}
		check(key.SignProposal(chainID, shown.Proposal))
	}
	if vote := shown.Vote; vote != nil {
		vote.ValidatorAddress = address
		vote.ValidatorIndex, _ = a.engine.Validators.GetByAddress(address)
		check(key.SignVote(chainID, vote))
	}
	for _, vote := range shown.Votes {
		if bytes.Equal(vote.GetValidatorAddress(), address) {
			check(key.SignVote(chainID, vote))
		}
	}
}

func (a *adapter) proposeChangedBlock(shown *shownPacket) {
	block, proposal := shown.Block, shown.Proposal
	for index, tx := range block.Data.Txs {
		block.Data.Txs[index] = a.abbreviations.expand(tx)
	}
	if bytes.Equal(must(block.Marshal()), shown.originalBlock) {
		return
	}
	var original typeswire.Block
	check(original.Unmarshal(shown.originalBlock))
	hash := rehash(block, original.Header)
	parts := types.NewPartSetFromData(must(block.Marshal()), types.BlockPartSizeBytes)
	id := types.BlockID{Hash: hash, PartSetHeader: parts.Header()}
	proposal.BlockID, shown.Parts = id.ToProto(), nil
	for index := range int(parts.Total()) {
		part := must(parts.GetPart(index).ToProto())
		shown.Parts = append(shown.Parts, wire.BlockPart{Height: proposal.Height, Round: proposal.Round, Part: *part})
	}
}

// rehash updates the header's hashes, except those that the lie has changed, and returns the block's hash.
// It ignores errors of validation, because refusing the block is the receiver's job.
func rehash(block *typeswire.Block, original typeswire.Header) []byte {
	if bytes.Equal(block.Header.DataHash, original.DataHash) {
		block.Header.DataHash = types.ToTxs(block.Data.Txs).Hash()
	}
	if bytes.Equal(block.Header.LastCommitHash, original.LastCommitHash) {
		commit, _ := types.CommitFromProto(block.LastCommit)
		block.Header.LastCommitHash = commit.Hash()
	}
	header, _ := types.HeaderFromProto(&block.Header)
	return header.Hash()
}

func (a *adapter) Pack(fields any) Message {
	shown := fields.(*shownPacket)
	var all []p2p.Wrapper
	if shown.Proposal != nil {
		all = append(all, &wire.Proposal{Proposal: *shown.Proposal})
	}
	if shown.Vote != nil {
		all = append(all, &wire.Vote{Vote: shown.Vote})
	}
	for _, majority := range shown.Majorities {
		all = append(all, &majority)
	}
	for _, vote := range shown.Votes {
		all = append(all, &wire.Vote{Vote: vote})
	}
	for _, part := range shown.Parts {
		part.Part.Bytes = a.abbreviations.expand(part.Part.Bytes)
		all = append(all, &part)
	}
	out := shown.label()
	out.Data = packWireMessages(all)
	return out
}

func (shown *shownPacket) label() Message {
	out := shown.original
	switch proposal, vote := shown.Proposal, shown.Vote; {
	case out.Type == "gossip":
	case out.Type == "proposal" && proposal != nil:
		out.Height, out.Round, out.Vote = uint64(proposal.Height), uint64(proposal.Round), blockName(proposal.BlockID.Hash)
	case vote != nil && types.IsVoteTypeValid(vote.Type):
		out.Type = types.SignedMsgTypeToShortString(vote.Type)
		out.Height, out.Round, out.Vote = uint64(vote.Height), uint64(vote.Round), blockName(vote.BlockID.Hash)
	}
	return out
}

// abbreviations replace long bytes with their hash, because showing parts of 64 KiB would slow the search down.
// A hash that a lie has changed stands for nothing, so the receiver gets that hash as false bytes.
type abbreviations map[string][]byte

func (known abbreviations) shorten(data []byte) []byte {
	if len(data) <= sha256.Size {
		return data
	}
	hash := sha256.Sum224(data) // SHA-256 could equal a hash that a block really contains
	known[string(hash[:])] = data
	return hash[:]
}

func (known abbreviations) expand(data []byte) []byte {
	if long, ok := known[string(data)]; ok {
		return long
	}
	return data
}

package main

import (
	"bytes"
	"fmt"
	"iter"
	"os"

	"github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/libs/protoio"
	"github.com/cometbft/cometbft/p2p"
	wire "github.com/cometbft/cometbft/proto/tendermint/consensus"
	typeswire "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
	"github.com/golang/snappy"
)

// packet is a list of the engine's messages that travel as one message of bft, such as a proposal with its block.
type packet []consensus.Message

func (p packet) pack() []byte {
	var all []p2p.Wrapper
	for _, m := range p {
		all = append(all, must(consensus.MsgToProto(m)).(p2p.Wrapper))
	}
	return packWireMessages(all)
}

func packWireMessages(all []p2p.Wrapper) []byte {
	var data bytes.Buffer
	writer := protoio.NewDelimitedWriter(&data)
	for _, m := range all {
		must(writer.WriteMsg(m.Wrap()))
	}
	return snappy.Encode(nil, data.Bytes())
}

// wireMessagesIn validates nothing, and stops at the first message that doesn't decode.
func wireMessagesIn(packed []byte) iter.Seq[*wire.Message] {
	return func(yield func(*wire.Message) bool) {
		data := must(snappy.Decode(nil, packed))
		reader := protoio.NewDelimitedReader(bytes.NewReader(data), len(data))
		for {
			var m wire.Message
			if _, err := reader.ReadMsg(&m); err != nil || !yield(&m) {
				return
			}
		}
	}
}

// unpack stops at the first message that fails the engine's ValidateBasic. Like a node's connection, it survives a panic.
func unpack(packed []byte) (p packet) {
	defer func() {
		if cause := recover(); cause != nil {
			fmt.Fprintln(os.Stderr, "refused:", cause)
		}
	}()
	for m := range wireMessagesIn(packed) {
		p = append(p, must(consensus.MsgFromProto(must(m.Unwrap()))))
	}
	return p
}

// message tells bft about the proposal or vote with which the packet begins.
func (p packet) message() Message {
	height, round := placeOf(p[0])
	out := Message{Height: uint64(height), Round: uint64(round), Data: p.pack()}
	switch m := p[0].(type) {
	case *consensus.ProposalMessage:
		out.Type, out.Vote = "proposal", blockName(m.Proposal.BlockID.Hash)
	case *consensus.VoteMessage:
		out.Type, out.Vote = types.SignedMsgTypeToShortString(m.Vote.Type), blockName(m.Vote.BlockID.Hash)
	}
	return out
}

func blockName(hash []byte) string {
	if len(hash) == 0 {
		return "nil"
	}
	return fmt.Sprintf("%.6x", hash)
}

func placeOf(m consensus.Message) (height int64, round int32) {
	switch m := m.(type) {
	case *consensus.ProposalMessage:
		return m.Proposal.Height, m.Proposal.Round
	case *consensus.BlockPartMessage:
		return m.Height, m.Round
	case *consensus.VoteMessage:
		return m.Vote.Height, m.Vote.Round
	case *consensus.VoteSetMaj23Message:
		return m.Height, m.Round
	}
	return 0, 0
}

func (p packet) withParts(height int64, round int32, parts *types.PartSet) packet {
	for index := range int(parts.Total()) {
		if part := parts.GetPart(index); part != nil {
			p = append(p, &consensus.BlockPartMessage{Height: height, Round: round, Part: part})
		}
	}
	return p
}

// withVotes first names the block that has a quorum. Only then does the receiver count a liar's second vote.
func (p packet) withVotes(votes *types.VoteSet) packet {
	if votes == nil {
		return p
	}
	all := votes.List()
	if id, ok := votes.TwoThirdsMajority(); ok {
		p = append(p, &consensus.VoteSetMaj23Message{Height: all[0].Height, Round: all[0].Round, Type: all[0].Type, BlockID: id})
	}
	for _, vote := range all {
		p = append(p, &consensus.VoteMessage{Vote: &vote})
	}
	return p
}

// block puts together the parts in a packet that the honest engine has made.
func (p packet) block() *types.Block {
	var data []byte
	for _, m := range p {
		if m, ok := m.(*consensus.BlockPartMessage); ok {
			data = append(data, m.Part.Bytes...)
		}
	}
	var block typeswire.Block
	check(block.Unmarshal(data))
	return must(types.BlockFromProto(&block))
}

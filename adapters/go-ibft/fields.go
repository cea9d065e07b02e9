// Shows messages to bft, which invents lies by changing their fields.

package main

import (
	"bytes"
	"encoding/json"

	"google.golang.org/protobuf/proto"
)

// shownMessage includes the decoded block of a proposal, because changed bytes rarely make another valid block.
type shownMessage struct {
	Message *message
	Block   *block
	// original tells Resign which fields the lie has changed. bft doesn't see it.
	original *message
}

func (a *adapter) Fields(in Message) any {
	m := decode(in)
	if m == nil {
		return nil
	}
	return &shownMessage{Message: m, Block: blockIn(m), original: proto.Clone(m).(*message)}
}

func blockIn(m *message) (proposed *block) {
	if json.Unmarshal(m.GetPreprepareData().GetProposal().GetRawProposal(), &proposed) != nil {
		return nil
	}
	return proposed
}

// Resign keeps a hash or a seal that the lie has changed, so that the message's signature covers the false value.
func (a *adapter) Resign(fields any) {
	shown := fields.(*shownMessage)
	m, original := shown.Message, shown.original
	if data := m.GetPreprepareData(); data.GetProposal() != nil {
		if raw := JSON(shown.Block); !bytes.Equal(raw, JSON(blockIn(original))) {
			data.Proposal.RawProposal = raw
		}
		if bytes.Equal(data.ProposalHash, hashIn(original)) {
			data.ProposalHash = proposalHash(data.Proposal.RawProposal, data.Proposal.Round)
		}
	}
	if data := m.GetCommitData(); data != nil && bytes.Equal(data.CommittedSeal, original.GetCommitData().GetCommittedSeal()) {
		data.CommittedSeal = a.node.Sign(data.ProposalHash)
	}
	a.sign(m)
}

func (a *adapter) Pack(fields any) Message { return encode(fields.(*shownMessage).Message) }

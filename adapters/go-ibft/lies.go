package main

import (
	"bytes"
	"slices"
	"strings"

	"github.com/0xPolygon/go-ibft/messages"
	ibft "github.com/0xPolygon/go-ibft/messages/proto"
	"google.golang.org/protobuf/proto"
)

var lies = map[string]string{
	"other-value":    "proposes another block with the true proof, or votes for it",
	"oldest-lock":    "proposes the block of the oldest lock in its proof, and votes for it",
	"invalid-block":  "proposes a block of another height",
	"wrong-hash":     "proposes another block under the true hash",
	"usurp":          "proposes although it doesn't lead",
	"impersonate":    "also speaks in the names of the others, without their signatures",
	"next-round":     "says the same about the next round, with the hash of this one",
	"hide-lock":      "asks for a round, and hides its lock",
	"proof-short":    "proposes another block, with only its own vote as proof",
	"proof-repeated": "proposes another block, with its own vote several times as proof",
	"proof-forged":   "proposes another block, with forged votes as proof",
	"proof-stale":    "proposes another block, with true votes about something else as proof",
}

func (a *adapter) Lie(name string, honest Message) (told []Message) {
	if m := decode(honest); m != nil {
		for _, lie := range a.lie(name, m) {
			told = append(told, encode(lie))
		}
	}
	return told
}

func (a *adapter) lie(name string, m *message) []*message {
	var lie *message
	switch {
	case name == "impersonate":
		return a.inAllNames(m)
	case name == "next-round":
		m.View.Round++
		lie = a.sign(m)
	case name == "usurp" && !a.leads(m.View):
		lie = a.BuildPrePrepareMessage(otherBlock(m.View.Height), a.proposalAt(m.View).GetCertificate(), m.View)
	case m.Type == ibft.MessageType_PREPREPARE:
		lie = a.falseProposal(name, m.GetPreprepareData(), m.View)
	case m.Type == ibft.MessageType_ROUND_CHANGE:
		if name == "hide-lock" && messages.ExtractLatestPC(m) != nil {
			lie = a.BuildRoundChangeMessage(nil, nil, m.View)
		}
	default:
		lie = a.falseVote(name, m)
	}
	if lie == nil {
		return nil
	}
	return []*message{lie}
}

// otherBlock is the same for all liars and lies, so that they support each other.
func otherBlock(height uint64) []byte { return JSON(block{Height: height}) }

func (a *adapter) falseProposal(name string, honest *ibft.PrePrepareMessage, view *ibft.View) *message {
	raw, proof := otherBlock(view.Height), honest.GetCertificate()
	switch {
	case name == "other-value":
	case name == "invalid-block":
		raw = otherBlock(view.Height + 1)
	case name == "wrong-hash":
		lie := a.BuildPrePrepareMessage(raw, proof, view)
		lie.GetPreprepareData().ProposalHash = honest.GetProposalHash()
		return a.sign(lie)
	case name == "oldest-lock":
		if raw = oldestLock(proof); raw == nil || bytes.Equal(raw, honest.GetProposal().GetRawProposal()) {
			return nil
		}
	case strings.HasPrefix(name, "proof-") && view.Round > 0:
		proof = &ibft.RoundChangeCertificate{RoundChangeMessages: a.falseProof(name, a.BuildRoundChangeMessage(nil, nil, view))}
	default:
		return nil
	}
	return a.BuildPrePrepareMessage(raw, proof, view)
}

// falseVote votes for what the same lie proposes.
func (a *adapter) falseVote(name string, m *message) *message {
	proposal := a.falseProposal(name, a.proposalAt(m.View), m.View)
	switch {
	case proposal == nil || name == "wrong-hash" || name != "other-value" && !a.leads(m.View):
		return nil
	case m.Type == ibft.MessageType_PREPARE:
		return a.BuildPrepareMessage(hashIn(proposal), m.View)
	}
	return a.BuildCommitMessage(hashIn(proposal), m.View)
}

// falseProof returns votes that are meant to pass for a quorum that agrees with the liar's vote.
func (a *adapter) falseProof(name string, own *message) []*message {
	votes := []*message{own}
	switch name {
	case "proof-repeated":
		return slices.Repeat(votes, a.node.N)
	case "proof-forged":
		return a.inAllNames(own)
	case "proof-stale":
		for _, m := range slices.Backward(a.heard) {
			isNew := !slices.ContainsFunc(votes, func(vote *message) bool { return bytes.Equal(vote.From, m.From) })
			if isNew && m.Type == own.Type && messages.ExtractLatestPC(m) == nil {
				votes = append(votes, m)
			}
		}
	}
	return votes
}

func (a *adapter) inAllNames(m *message) (all []*message) {
	for replica := range byte(a.node.N) {
		forged := proto.Clone(m).(*message)
		forged.From = []byte{replica}
		all = append(all, forged)
	}
	return all
}

func oldestLock(proof *ibft.RoundChangeCertificate) []byte {
	var oldest *ibft.Proposal
	for _, m := range proof.GetRoundChangeMessages() {
		if lock := messages.ExtractLastPreparedProposal(m); lock != nil && (oldest == nil || lock.Round < oldest.Round) {
			oldest = lock
		}
	}
	return oldest.GetRawProposal()
}

func (a *adapter) leads(view *ibft.View) bool { return a.IsProposer(a.ID(), view.Height, view.Round) }

// proposalAt returns the first proposal that this replica has heard in a round, or nil.
func (a *adapter) proposalAt(view *ibft.View) *ibft.PrePrepareMessage {
	for _, m := range a.heard {
		if m.Type == ibft.MessageType_PREPREPARE && proto.Equal(m.View, view) {
			return m.GetPreprepareData()
		}
	}
	return nil
}

func (a *adapter) remember(m *message) {
	const kept = 200
	a.heard = append(a.heard[max(0, len(a.heard)-kept):], m)
}

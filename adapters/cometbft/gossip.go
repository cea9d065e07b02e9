package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"time"

	"github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/p2p"
	typeswire "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cometbft/cometbft/types"
)

// While a height is undecided, a replica asks for what it lacks. The pause doubles each time.
const firstPause, longestPause = time.Second, 8 * time.Second

// peerAhead is the sender of the blocks that bft hands over.
const peerAhead p2p.ID = "ahead"

// gossip stands in for the reactor, which polls for what each peer needs next.
// Here, a replica sends its messages at once, and the receiver keeps those that have come too early.
// From time to time, it sends its status, and its peers answer with what it might lack. README.md lists the differences.
type gossip struct {
	node     *Node
	engine   *consensus.State
	wal      *wal
	queues   []reflect.Value
	inbox    []*received
	proposal packet // this replica's, until all its parts are in the log
	timer    *time.Timer
	// commits are the precommits and parts of the heights that only others have decided.
	commits map[int64]packet
	// peerRound is the highest round of this height from which a peer has answered.
	peerRound int32
	parts     *types.PartSet // those that the engine had when it was last idle
}

// status is what a reactor knows about its peer, besides the height and the round.
type status struct {
	HasProposal bool
	POLRound    int32
	Parts       types.PartSetHeader
	HasAllParts bool
}

type received struct {
	message      consensus.Message
	peer         p2p.ID
	isRepetition bool
}

func newGossip(node *Node, engine *consensus.State) *gossip {
	g := &gossip{node: node, engine: engine, commits: map[int64]packet{}}
	g.queues = []reflect.Value{private(engine, "peerMsgQueue"), private(engine, "internalMsgQueue")}
	g.wal = &wal{node: node, gossip: g}
	return g
}

// publish sends a message of this replica's engine.
func (g *gossip) publish(m consensus.Message) {
	switch m := m.(type) {
	case *consensus.VoteMessage:
		g.node.SendToOthers(packet{m}.message())
	case *consensus.ProposalMessage:
		g.proposal = packet{m}.withVotes(g.engine.Votes.Prevotes(m.Proposal.POLRound))
	case *consensus.BlockPartMessage:
		if g.proposal = append(g.proposal, m); m.Part.Proof.Index == m.Part.Proof.Total-1 {
			g.node.SendToOthers(g.proposal.message())
		}
	}
}

// follow sends the status at once if the engine is catching up on rounds, or if votes have made it want another block.
func (g *gossip) follow(before position) {
	e := g.engine
	if e.Height != before.height {
		delete(g.commits, before.height)
		g.peerRound = -1
		g.askAfter(firstPause)
	}
	parts := e.ProposalBlockParts
	isProposed := e.Proposal != nil && parts.HasHeader(e.Proposal.BlockID.PartSetHeader)
	wantsBlock := parts != g.parts && parts != nil && !parts.IsComplete() && !isProposed
	wasBehind := e.Round != before.round && e.Round <= g.peerRound
	if g.parts = parts; wantsBlock || wasBehind {
		g.ask()
	}
}

func (g *gossip) askAfter(pause time.Duration) {
	if g.timer != nil {
		g.timer.Stop()
	}
	g.timer = time.AfterFunc(pause, func() {
		g.askAfter(min(2*pause, longestPause))
		g.ask()
		g.feed()
	})
}

func (g *gossip) ask() {
	e := g.engine
	if commit, isDecided := g.commits[e.Height]; isDecided {
		g.keep(peerAhead, commit, true)
		return
	}
	own := status{POLRound: -1}
	if e.Proposal != nil {
		own.HasProposal, own.POLRound = true, e.Proposal.POLRound
	}
	if parts := e.ProposalBlockParts; parts != nil {
		own.Parts, own.HasAllParts = parts.Header(), parts.IsComplete()
	}
	g.node.SendToOthers(Message{Type: "status", Height: uint64(e.Height), Round: uint64(e.Round), Data: JSON(own)})
}

// answer follows the reactor's gossipDataRoutine and gossipVotesForHeight, but keeps no record of what it has sent.
func (g *gossip) answer(to int, in Message) {
	e, round := g.engine, int32(in.Round)
	if int64(in.Height) != e.Height {
		return
	}
	var peer status
	check(json.Unmarshal(in.Data, &peer))
	var needed packet
	if round == e.Round && e.Proposal != nil && !peer.HasProposal {
		needed, peer.POLRound = packet{&consensus.ProposalMessage{Proposal: e.Proposal}}, e.Proposal.POLRound
		if peer.Parts.IsZero() {
			peer.Parts = e.Proposal.BlockID.PartSetHeader
		}
	}
	if !peer.HasAllParts && e.ProposalBlockParts.HasHeader(peer.Parts) {
		needed = needed.withParts(e.Height, round, e.ProposalBlockParts)
	}
	needed = needed.withVotes(e.Votes.Prevotes(peer.POLRound))
	if round <= e.Round {
		needed = needed.withVotes(e.Votes.Prevotes(round)).withVotes(e.Votes.Precommits(round))
	}
	if len(needed) > 0 {
		g.node.Send(to, Message{Type: "gossip", Height: in.Height, Round: uint64(e.Round), Data: needed.pack()})
	}
}

func (g *gossip) receive(from int, in Message) {
	if in.Type == "status" {
		g.answer(from, in)
		return
	}
	isAnswer := in.Type == "gossip"
	if isAnswer && int64(in.Height) == g.engine.Height {
		g.peerRound = max(g.peerRound, int32(in.Round))
	}
	g.keep(p2p.ID(fmt.Sprint(from)), unpack(in.Data), isAnswer)
	g.feed()
}

// catchUp plays a peer that has decided this height. It repeats its answer until the engine has decided too.
func (g *gossip) catchUp(height int64, commit packet) {
	g.commits[height] = commit
	g.keep(peerAhead, commit, true)
	g.feed()
}

func (g *gossip) keep(from p2p.ID, p packet, isRepetition bool) {
	for _, m := range p {
		g.inbox = append(g.inbox, &received{m, from, isRepetition})
	}
}

// feed gives an idle engine the first message that it needs.
func (g *gossip) feed() {
	if slices.ContainsFunc(g.queues, func(queue reflect.Value) bool { return queue.Len() > 0 }) {
		return
	}
	isBusy := false
	g.inbox = slices.DeleteFunc(g.inbox, func(in *received) (isDone bool) {
		if !isBusy {
			isBusy, isDone = g.offer(in)
		}
		return isDone
	})
}

// offer says whether the engine has got the message, and whether it can be forgotten.
func (g *gossip) offer(in *received) (isTaken, isDone bool) {
	e := g.engine
	height, round := placeOf(in.message)
	if height > e.Height {
		return false, false
	}
	switch m := in.message.(type) {
	case *consensus.ProposalMessage:
		if height == e.Height && round > e.Round {
			return false, false
		}
		check(e.SetProposal(m.Proposal, in.peer))
		return true, true
	case *consensus.BlockPartMessage:
		if in.peer == peerAhead { // as in the reactor's gossipDataForCatchup
			round = e.Round
		}
		if height == e.Height && round > e.Round {
			return false, false
		}
		check(e.AddProposalBlockPart(height, round, m.Part, in.peer))
		return true, true
	case *consensus.VoteMessage:
		if height == e.Height && round > e.Round && e.CommitRound >= 0 {
			return false, false
		}
		if isTaken = !in.isRepetition || !g.has(m.Vote); isTaken {
			must(e.AddVote(m.Vote, in.peer))
		}
	case *consensus.VoteSetMaj23Message:
		if height != e.Height {
			break
		}
		if err := e.Votes.SetPeerMaj23(round, m.Type, in.peer, m.BlockID); err != nil {
			fmt.Fprintln(os.Stderr, "refused:", err)
		}
	}
	return isTaken, true
}

func (g *gossip) votes(height int64, round int32, kind typeswire.SignedMsgType) *types.VoteSet {
	switch {
	case height != g.engine.Height:
		return nil
	case kind == typeswire.PrevoteType:
		return g.engine.Votes.Prevotes(round)
	}
	return g.engine.Votes.Precommits(round)
}

func (g *gossip) has(vote *types.Vote) bool {
	if int(vote.ValidatorIndex) >= g.node.N {
		return false
	}
	known := g.votes(vote.Height, vote.Round, vote.Type).GetByIndex(vote.ValidatorIndex)
	return known != nil && bytes.Equal(known.Signature, vote.Signature)
}

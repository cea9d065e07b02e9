// What differs between versions of the engine.

package main

import (
	"reflect"
	"time"

	"github.com/0xPolygon/go-ibft/core"
	ibft "github.com/0xPolygon/go-ibft/messages/proto"
)

type (
	message     = ibft.Message
	preprepare  = ibft.Message_PreprepareData
	prepare     = ibft.Message_PrepareData
	commit      = ibft.Message_CommitData
	roundChange = ibft.Message_RoundChangeData
)

func setTimeout(engine *core.IBFT, timeout time.Duration) {
	*(*time.Duration)(reflect.ValueOf(engine).Elem().FieldByName("baseRoundTimeout").Addr().UnsafePointer()) = timeout
}

// HasQuorum counts as later versions do themselves: a proposal stands for the prepare of its proposer.
func (a *adapter) HasQuorum(height uint64, all []*message, kind ibft.MessageType) bool {
	if kind == ibft.MessageType_PREPREPARE {
		return len(all) > 0
	}
	senders := map[string]bool{}
	for _, m := range all {
		senders[string(m.From)] = true
	}
	if kind == ibft.MessageType_PREPARE && len(all) > 0 {
		proposer := string(a.proposer(height, all[0].View.GetRound()))
		if all[0].Type == kind && senders[proposer] {
			return false
		}
		senders[proposer] = true
	}
	var signed, total int64
	for address, power := range must(a.GetVotingPowers(height)) {
		if total += power.Int64(); senders[address] {
			signed += power.Int64()
		}
	}
	return 3*signed > 2*total
}

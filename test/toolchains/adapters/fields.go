package main

import (
	"math/big"
	"time"
)

// sample has the shapes that protobuf and JSON libraries produce.
type sample struct {
	View   uint64
	Hash   [2]byte
	Time   time.Time
	Stake  *big.Int
	Votes  map[uint32]*sampleCase
	OneOf  any
	Signed bool
}

type sampleCase struct{ Bytes []byte }

type sampler struct{ Engine }

func start(node *Node) Engine { return sampler{standIn(node)} }

func (sampler) Lie(string, Message) []Message { return nil }

func (sampler) Fields(Message) any {
	votes := map[uint32]*sampleCase{2: {[]byte{7}}}
	return &sample{1 << 60, [2]byte{1, 255}, time.Unix(0, 5).UTC(), big.NewInt(9), votes, &sampleCase{}, false}
}

// Resign panics without a vote, and Pack without a stake.
func (sampler) Resign(fields any) { fields.(*sample).Signed = fields.(*sample).Votes[2].Bytes != nil }

func (sampler) Pack(fields any) Message {
	return Message{Round: fields.(*sample).Stake.Uint64(), Vote: string(JSON(fields))}
}

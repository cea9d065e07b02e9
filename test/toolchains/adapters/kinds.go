// Shows a sample for each type of message, and says whether a forgery equals that sample.
package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"net/url"
	"reflect"
	"time"

	opaque "google.golang.org/protobuf/cmd/protoc-gen-go/testdata/nameclash/test_name_clash_opaque3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
)

type stake big.Int

type place struct{ Round int }

type dated struct {
	time.Time
	Round int
}

type hidingVote struct {
	*place
	signature string
}

func (v *hidingVote) String() string { return fmt.Sprint(v.Round, v.signature) }

func sampleOf(kind string) any {
	switch kind {
	case "library":
		return &struct {
			Stakes  []*stake
			Times   []dated
			Address netip.AddrPort
			Link    url.URL
			Key     ecdsa.PublicKey
			Raw     json.RawMessage
			Places  map[place]bool
			Nothing map[bool]int
			Digests map[string]string
			Others  []any
			Done    chan int
		}{
			Stakes:  []*stake{(*stake)(big.NewInt(9))},
			Times:   []dated{{time.Unix(5, 0).In(time.FixedZone("east", 3600)), 2}},
			Address: netip.MustParseAddrPort("127.0.0.1:1"),
			Link:    url.URL{User: url.User("a")},
			Key:     ecdsa.PublicKey{Curve: elliptic.P256()},
			Raw:     json.RawMessage("{}"),
			Places:  map[place]bool{{1}: true},
			Digests: map[string]string{"\xfe": "\xff", "text": "0xff"},
			Others:  []any{uint8(1), []byte{2}, math.Inf(1), 3i, big.NewRat(1, 3), map[string]any{"a": 1.5}},
		}
	case "votes":
		return &[]*hidingVote{{&place{1}, "a"}, {&place{2}, "b"}}
	case "opaque":
		message := &opaque.M0{}
		message.SetI1(7)
		return message
	case "open":
		message, err := structpb.NewStruct(map[string]any{"votes": []any{1, "b", nil}})
		bftMust(err)
		message.Fields["votes"].ProtoReflect().SetUnknown([]byte{120, 1})
		return message
	}
	return nil
}

type sampler struct {
	Engine
	kind string
}

func start(node *Node) Engine { return &sampler{Engine: standIn(node)} }

func (*sampler) Lie(string, Message) []Message { return nil }

func (s *sampler) Fields(message Message) any {
	s.kind = message.Type
	return sampleOf(s.kind)
}

func (*sampler) Resign(any) {}

func (s *sampler) Pack(fields any) Message {
	isSame := reflect.DeepEqual(fields, sampleOf(s.kind))
	if message, ok := fields.(proto.Message); ok {
		isSame = proto.Equal(message, sampleOf(s.kind).(proto.Message))
	}
	if isSame {
		return Message{Vote: "same"}
	}
	return Message{Vote: fmt.Sprint(fields)}
}

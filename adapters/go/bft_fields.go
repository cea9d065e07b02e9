// This file answers the lines with which bft invents lies. You need not change it.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
)

// MessageFields lets bft invent lies. Only a liar gets these calls, and a panic in them is no finding.
type MessageFields interface {
	// Fields decodes a message into a new value, and returns a pointer to it, or nil. The value can be a protobuf
	// message, or anything else with exported fields. Don't validate it: that is the job of the receiver's engine.
	Fields(message Message) any
	// Resign brings the hashes in a changed value up to date, and signs it with this replica's key and no other.
	// If Resign panics, the value is sent as it is.
	Resign(fields any)
	// Pack encodes such a value, in which any field can be missing. If Pack panics, the lie is not told.
	Pack(fields any) Message
}

func (in line) handToFields(adapter MessageFields, node *Node) {
	defer bftLogPanic("can't " + in.Type + " this " + in.Body.Type)
	fields := adapter.Fields(in.Body)
	value := reflect.ValueOf(fields)
	if fields == nil || value.IsNil() {
		return
	}
	if in.Type == "show" {
		node.do(action{"do": "fields", "fields": json.RawMessage(JSON(bftTreeOf(value, 0)))})
		return
	}
	bftFill(value.Elem(), bftParse(in.Fields), false)
	if in.Sign {
		func() {
			defer bftLogPanic("can't sign this " + in.Body.Type)
			adapter.Resign(fields)
		}()
	}
	node.do(action{"do": "send", "to": "all", "body": adapter.Pack(fields)})
}

func bftLogPanic(what string) {
	if cause := recover(); cause != nil {
		fmt.Fprintf(os.Stderr, "the adapter %s: %v\n", what, cause)
	}
}

func bftParse(data []byte) (tree any) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	bftMust(decoder.Decode(&tree))
	return tree
}

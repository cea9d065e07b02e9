// Plants a crash in a skeleton whose messages are JSON. It fires when one field of an otherwise valid message is false.
// Only the liar's process knows the true message, so that process marks such a lie with white space at its end.
package main

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
)

// The type of a message, and the path of a field.
const unchecked = "UNCHECKED"

const mark = "\n"

var (
	shown any
	truth Message
)

func (a *adapter) Fields(message Message) any {
	shown, truth = a.ownFields(message), message
	return shown
}

func (a *adapter) Pack(fields any) Message {
	message := a.ownPack(fields)
	if fields == shown && a.isFatal(message) {
		message.Data = append(message.Data, mark...)
	}
	return message
}

func (a *adapter) Receive(from int, message Message) {
	if from != a.node.ID && bytes.HasSuffix(message.Data, []byte(mark)) {
		panic("the planted crash behind " + unchecked)
	}
	a.ownReceive(from, message)
}

// The signature must fit the false value, unless that value is a part of the signature.
func (a *adapter) isFatal(lie Message) bool {
	changed := differences(truth.Type, parsed(truth.Data), parsed(lie.Data))
	if !changed[unchecked] {
		return false
	}
	for path := range changed {
		if path != unchecked && !strings.Contains(path+".", ".Signature.") {
			return false
		}
	}
	signed := a.ownFields(lie)
	a.Resign(signed)
	unfit := differences(truth.Type, parsed(JSON(signed)), parsed(lie.Data))
	delete(unfit, unchecked)
	return len(unfit) == 0
}

func parsed(data []byte) (tree any) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	bftMust(decoder.Decode(&tree))
	return tree
}

func differences(root string, one, other any) map[string]bool {
	paths := map[string]bool{}
	var compare func(path string, a, b any)
	compare = func(path string, a, b any) {
		objectA, _ := a.(map[string]any)
		objectB, _ := b.(map[string]any)
		listA, _ := a.([]any)
		listB, _ := b.([]any)
		switch {
		case reflect.DeepEqual(a, b):
		case objectA != nil && objectB != nil:
			for _, object := range []map[string]any{objectA, objectB} {
				for name := range object {
					compare(path+"."+name, objectA[name], objectB[name])
				}
			}
		case len(listA) > 0 && len(listA) == len(listB):
			for place := range listA {
				compare(path, listA[place], listB[place])
			}
		default:
			paths[path] = true
		}
	}
	compare(root, one, other)
	return paths
}

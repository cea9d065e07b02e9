// This file shows messages to bft as trees of fields, and turns changed trees back. You need not change it.

package main

import (
	"bytes"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"os"
	"reflect"
	"strings"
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
		node.do(action{"do": "fields", "fields": json.RawMessage(JSON(bftTreeOf(value)))})
		return
	}
	var tree any
	decoder := json.NewDecoder(bytes.NewReader(in.Fields))
	decoder.UseNumber()
	bftMust(decoder.Decode(&tree))
	bftFill(value.Elem(), tree)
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

// bftTypeField names the type of a value in an interface, such as the case of a protobuf oneof.
const bftTypeField = "$type"

// bftTypes are the types that trees have named. bft copies only from trees that this process has shown.
var bftTypes = map[string]reflect.Type{}

// bftExactMax is the largest integer that bft reads exactly. Larger ones travel as strings.
const bftExactMax = 1<<53 - 1

func bftIsList(value reflect.Value) bool {
	return value.Kind() == reflect.Slice || value.Kind() == reflect.Array
}

func bftIsBytes(value reflect.Value) bool {
	return bftIsList(value) && value.Type().Elem().Kind() == reflect.Uint8
}

// bftFieldsOf leaves out what protobuf libraries keep for themselves.
func bftFieldsOf(value reflect.Value) map[string]reflect.Value {
	fields := map[string]reflect.Value{}
	for index := range value.NumField() {
		if field := value.Type().Field(index); field.IsExported() && !strings.HasPrefix(field.Name, "XXX_") {
			fields[field.Name] = value.Field(index)
		}
	}
	return fields
}

// bftText is a struct that hides its fields, but converts to a string and back, such as time.Time or big.Int.
type bftText interface {
	encoding.TextMarshaler
	encoding.TextUnmarshaler
}

func bftTreeOf(value reflect.Value) any {
	switch kind := value.Kind(); {
	case (kind == reflect.Pointer || kind == reflect.Interface) && value.IsNil():
		return nil
	case kind == reflect.Pointer:
		return bftTreeOf(value.Elem())
	case kind == reflect.Interface:
		tree, concrete := bftTreeOf(value.Elem()), value.Elem().Type()
		if object, ok := tree.(map[string]any); ok && concrete.Kind() != reflect.Map {
			object[bftTypeField], bftTypes[concrete.String()] = concrete.String(), concrete
		}
		return tree
	case bftIsBytes(value):
		return "0x" + hex.EncodeToString(bftCopy(value).Bytes())
	case bftIsList(value):
		list := make([]any, value.Len())
		for index := range list {
			list[index] = bftTreeOf(value.Index(index))
		}
		return list
	case kind == reflect.Map:
		object := map[string]any{}
		for key, part := range value.Seq2() {
			object[fmt.Sprint(bftTreeOf(key))] = bftTreeOf(part)
		}
		return object
	case kind == reflect.Struct:
		return bftTreeOfStruct(value)
	case value.CanInt():
		return bftInteger(big.NewInt(value.Int()))
	case value.CanUint():
		return bftInteger(new(big.Int).SetUint64(value.Uint()))
	}
	return value.Interface()
}

func bftTreeOfStruct(value reflect.Value) any {
	if text, ok := bftCopy(value).Addr().Interface().(bftText); ok {
		written, err := text.MarshalText()
		bftMust(err)
		return string(written)
	}
	object := map[string]any{}
	for name, field := range bftFieldsOf(value) {
		object[name] = bftTreeOf(field)
	}
	return object
}

func bftInteger(number *big.Int) any {
	if number.CmpAbs(big.NewInt(bftExactMax)) > 0 {
		return number.String()
	}
	return number.Int64()
}

// bftCopy returns a copy that has an address, unlike a value in a map or an interface.
func bftCopy(value reflect.Value) reflect.Value {
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	return copied
}

// bftFill makes the value equal to the tree. It panics if the tree doesn't fit the value's type.
func bftFill(value reflect.Value, tree any) {
	switch kind := value.Kind(); {
	case tree == nil:
		value.SetZero()
	case kind == reflect.Pointer:
		if value.IsNil() {
			value.Set(reflect.New(value.Type().Elem()))
		}
		bftFill(value.Elem(), tree)
	case kind == reflect.Interface:
		bftFillInterface(value, tree)
	case bftIsBytes(value):
		data, err := hex.DecodeString(strings.TrimPrefix(tree.(string), "0x"))
		bftMust(err)
		bftClear(value, len(data))
		copy(value.Bytes(), data)
	case bftIsList(value):
		bftClear(value, len(tree.([]any)))
		for index, part := range tree.([]any) {
			bftFill(value.Index(index), part)
		}
	case kind == reflect.Map:
		value.Set(reflect.MakeMap(value.Type()))
		for key, part := range tree.(map[string]any) {
			value.SetMapIndex(bftNew(value.Type().Key(), key), bftNew(value.Type().Elem(), part))
		}
	case kind == reflect.Struct:
		if text, ok := value.Addr().Interface().(bftText); ok {
			bftMust(text.UnmarshalText(fmt.Append(nil, tree)))
			return
		}
		for name, field := range bftFieldsOf(value) {
			bftFill(field, tree.(map[string]any)[name])
		}
	case value.CanInt() || value.CanUint():
		// A number outside the type's range wraps around, so -1 is the largest unsigned number.
		number, _ := new(big.Int).SetString(fmt.Sprint(tree), 10)
		low := number.And(number, new(big.Int).SetUint64(1<<64-1)).Uint64()
		value.Set(reflect.ValueOf(low).Convert(value.Type()))
	default:
		bftMust(json.Unmarshal(JSON(tree), value.Addr().Interface()))
	}
}

func bftFillInterface(value reflect.Value, tree any) {
	object, _ := tree.(map[string]any)
	if name, ok := object[bftTypeField].(string); ok {
		value.Set(bftNew(bftTypes[name], tree))
	} else if !value.IsNil() {
		value.Set(bftNew(value.Elem().Type(), tree))
	} else {
		value.Set(reflect.ValueOf(tree))
	}
}

func bftNew(kind reflect.Type, tree any) reflect.Value {
	value := reflect.New(kind).Elem()
	bftFill(value, tree)
	return value
}

// bftClear fills a list with zeroes. An array keeps its length, and an empty slice stays nil or not nil.
func bftClear(list reflect.Value, length int) {
	if list.Kind() == reflect.Array {
		list.SetZero()
	} else if length > 0 || list.Len() > 0 {
		list.Set(reflect.MakeSlice(list.Type(), length, length))
	}
}

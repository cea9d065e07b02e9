// This file shows a value to bft as a tree of fields. You need not change it.

package main

import (
	"encoding"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"
)

// bftTypeField names the type of a value in an interface, such as the case of a protobuf oneof.
const bftTypeField = "$type"

// bftHiddenField lists the fields that no lie can change, so that the verdict names them.
const bftHiddenField = "$hidden"

// bftExactMax is the largest integer that bft reads exactly. Larger ones travel as strings.
const bftExactMax = 1<<53 - 1

// bftDepthMax stops a cycle of pointers before the stack overflows.
const bftDepthMax = 200

// bft copies only from trees that this process has shown. These are their types, and their strings that aren't UTF-8.
var (
	bftTypes         = map[string]reflect.Type{}
	bftBinaryStrings = map[string]bool{}
)

func bftIsList(value reflect.Value) bool {
	return value.Kind() == reflect.Slice || value.Kind() == reflect.Array
}

func bftIsBytes(value reflect.Value) bool {
	return bftIsList(value) && value.Type().Elem().Kind() == reflect.Uint8
}

func bftTreeOf(value reflect.Value, depth int) any {
	switch kind := value.Kind(); {
	case depth > bftDepthMax:
		panic("the value contains itself")
	case (kind == reflect.Pointer || kind == reflect.Interface) && value.IsNil():
		return nil
	case kind == reflect.Pointer:
		return bftTreeOf(value.Elem(), depth+1)
	case kind == reflect.Interface:
		tree, concrete := bftTreeOf(value.Elem(), depth+1), value.Elem().Type()
		if object, ok := tree.(map[string]any); ok && concrete.Kind() != reflect.Map {
			object[bftTypeField], bftTypes[concrete.String()] = concrete.String(), concrete
		}
		return tree
	case bftIsBytes(value):
		return bftHex(bftCopy(value).Bytes())
	case bftIsList(value):
		list := make([]any, value.Len())
		for index := range list {
			list[index] = bftTreeOf(value.Index(index), depth+1)
		}
		return list
	case kind == reflect.Map:
		object := map[string]any{}
		for key, part := range value.Seq2() {
			object[bftNameOf(key)] = bftTreeOf(part, depth+1)
		}
		return object
	case kind == reflect.Struct:
		return bftTreeOfStruct(value, depth)
	}
	return bftTreeOfScalar(value)
}

func bftTreeOfScalar(value reflect.Value) any {
	switch {
	case value.CanInt():
		return bftInteger(big.NewInt(value.Int()))
	case value.CanUint():
		return bftInteger(new(big.Int).SetUint64(value.Uint()))
	case value.CanFloat() && (math.IsNaN(value.Float()) || math.IsInf(value.Float(), 0)):
		return fmt.Sprint(value.Float())
	case value.CanFloat():
		return value.Float()
	case value.CanComplex():
		return []any{real(value.Complex()), imag(value.Complex())}
	case value.Kind() == reflect.Bool:
		return value.Bool()
	case utf8.ValidString(value.String()):
		return value.String()
	}
	digits := bftHex([]byte(value.String()))
	bftBinaryStrings[digits] = true
	return digits
}

func bftTreeOfStruct(value reflect.Value, depth int) any {
	if !value.CanAddr() {
		value = bftCopy(value)
	}
	fields, hidden := bftFieldsOf(value)
	if codec := bftCodecOf(value, len(fields) > 0); codec != nil {
		return codec.show(depth + 1)
	}
	object := map[string]any{}
	for name, field := range fields {
		object[name] = bftTreeOf(field, depth+1)
	}
	// The struct that Fields returns can keep the adapter's own notes.
	if areNotes := depth <= 1 && value.Type().PkgPath() == "main"; len(hidden) > 0 && !areNotes {
		object[bftHiddenField] = hidden
	}
	return object
}

// bftFieldsOf also names the unexported fields that have a value. The struct must have an address.
func bftFieldsOf(value reflect.Value) (fields map[string]reflect.Value, hidden []string) {
	fields = map[string]reflect.Value{}
	for index := range value.NumField() {
		field, part := value.Type().Field(index), value.Field(index)
		switch kind := part.Kind(); {
		case strings.HasPrefix(field.Name, "XXX_") || kind == reflect.Func || kind == reflect.Chan:
			// No message carries these.
		case field.IsExported():
			fields[field.Name] = part
		case field.Anonymous && (kind == reflect.Struct || kind == reflect.Pointer):
			// Encoders send the exported fields of an embedded struct, even if its own name is not exported.
			fields[field.Name] = reflect.NewAt(field.Type, part.Addr().UnsafePointer()).Elem()
		case !part.IsZero():
			hidden = append(hidden, field.Name)
		}
	}
	return fields, hidden
}

// bftCodec reads and writes a struct through its methods.
type bftCodec struct {
	show func(depth int) any
	fill func(tree any, isShared bool)
}

// bftProtobufCodec is replaced by bft_protobuf.go, which build.sh adds if the engine uses protobuf.
var bftProtobufCodec = func(pointer any) *bftCodec { return nil }

type bftText interface {
	encoding.TextMarshaler
	encoding.TextUnmarshaler
}

type bftBinary interface {
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

type bftJSON interface {
	json.Marshaler
	json.Unmarshaler
}

// bftCodecOf returns nil for a struct that is shown field by field.
func bftCodecOf(value reflect.Value, hasFields bool) *bftCodec {
	pointer := value.Addr()
	for index := range value.NumField() {
		// The methods might be those of the embedded field, and know nothing of the others.
		if value.NumField() > 1 && hasFields && bftLendsMethods(value.Type().Field(index)) {
			return nil
		}
	}
	if codec := bftProtobufCodec(pointer.Interface()); codec != nil {
		return codec
	}
	if text, ok := pointer.Interface().(bftText); ok {
		show := func(data []byte) any { return string(data) }
		read := func(tree any) []byte { return fmt.Append(nil, tree) }
		return bftEncoding(value, text.MarshalText, text.UnmarshalText, show, read)
	}
	if hasFields {
		return nil
	}
	switch coded := pointer.Interface().(type) {
	case bftBinary:
		show := func(data []byte) any { return bftHex(data) }
		return bftEncoding(value, coded.MarshalBinary, coded.UnmarshalBinary, show, bftBytesIn)
	case bftJSON:
		return bftEncoding(value, coded.MarshalJSON, coded.UnmarshalJSON, bftParse, JSON)
	}
	// A type such as `type Stake big.Int` has lost the methods.
	for _, known := range []reflect.Type{reflect.TypeFor[*big.Int](), reflect.TypeFor[*time.Time]()} {
		if pointer.CanConvert(known) {
			return bftCodecOf(pointer.Convert(known).Elem(), false)
		}
	}
	return nil
}

func bftLendsMethods(field reflect.StructField) bool {
	text := reflect.TypeFor[bftText]()
	return field.Anonymous && (field.Type.Implements(text) || reflect.PointerTo(field.Type).Implements(text))
}

func bftEncoding(value reflect.Value, marshal func() ([]byte, error), unmarshal func([]byte) error,
	toTree func([]byte) any, toBytes func(any) []byte) *bftCodec {
	show := func(int) any {
		data, err := marshal()
		bftMust(err)
		return toTree(data)
	}
	fill := func(tree any, isShared bool) {
		// An encoding can lose something, such as the name of a time zone.
		if !value.IsZero() && bftAreEqual(show(0), tree) {
			return
		}
		if isShared {
			value.SetZero()
		}
		bftMust(unmarshal(toBytes(tree)))
	}
	return &bftCodec{show, fill}
}

func bftNameOf(key reflect.Value) string { return fmt.Sprint(bftTreeOf(key, 0)) }

func bftHex(data []byte) string { return "0x" + hex.EncodeToString(data) }

func bftInteger(number *big.Int) any {
	if number.CmpAbs(big.NewInt(bftExactMax)) > 0 {
		return number.String()
	}
	return number.Int64()
}

// bftCopy returns a shallow copy that has an address, unlike a value in a map or an interface.
func bftCopy(value reflect.Value) reflect.Value {
	copied := reflect.New(value.Type()).Elem()
	copied.Set(value)
	return copied
}

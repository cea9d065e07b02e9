// This file writes a changed tree into the true message. What a tree doesn't show stays as it is.
// You need not change it.

package main

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// bftInner is the depth of any value below the one that Fields returns.
const bftInner = 2

// bftFill makes the value equal to the tree. It panics if the tree doesn't fit the value's type.
// isShared says that the value is a shallow copy, so what it points to must not change.
func bftFill(value reflect.Value, tree any, isShared bool) {
	switch kind := value.Kind(); {
	case tree == nil:
		value.SetZero()
	case kind == reflect.Pointer:
		if value.IsNil() {
			value.Set(reflect.New(value.Type().Elem()))
		} else if isShared {
			value.Set(bftCopy(value.Elem()).Addr())
		}
		bftFill(value.Elem(), tree, isShared)
	case kind == reflect.Interface:
		bftFillInterface(value, tree)
	case bftIsBytes(value):
		data := bftBytesIn(tree)
		bftClear(value, len(data))
		copy(value.Bytes(), data)
	case bftIsList(value):
		bftFillList(value, tree.([]any))
	case kind == reflect.Map:
		bftFillMap(value, tree.(map[string]any))
	case kind == reflect.Struct:
		fields, _ := bftFieldsOf(value)
		if codec := bftCodecOf(value, len(fields) > 0); codec != nil {
			codec.fill(tree, isShared)
			return
		}
		for name, field := range fields {
			bftFill(field, tree.(map[string]any)[name], isShared)
		}
	default:
		bftFillScalar(value, tree)
	}
}

// bftFillScalar also reads the keys of maps, which are always strings.
func bftFillScalar(value reflect.Value, tree any) {
	switch text := fmt.Sprint(tree); {
	case value.CanInt() || value.CanUint():
		// A number outside the type's range wraps around, so -1 is the largest unsigned number.
		number, _ := new(big.Int).SetString(text, 10)
		low := number.And(number, new(big.Int).SetUint64(1<<64-1)).Uint64()
		value.Set(reflect.ValueOf(low).Convert(value.Type()))
	case value.CanFloat():
		value.SetFloat(bftFloatIn(tree))
	case value.CanComplex():
		value.SetComplex(complex(bftFloatIn(tree.([]any)[0]), bftFloatIn(tree.([]any)[1])))
	case value.Kind() == reflect.Bool:
		value.SetBool(text == "true")
	case bftBinaryStrings[text] && !strings.HasPrefix(value.String(), "0x"),
		!utf8.ValidString(value.String()) && strings.HasPrefix(text, "0x"):
		value.SetString(string(bftBytesIn(tree)))
	default:
		value.SetString(tree.(string))
	}
}

func bftFillInterface(value reflect.Value, tree any) {
	object, _ := tree.(map[string]any)
	name, isNamed := object[bftTypeField].(string)
	switch {
	case isNamed && (value.IsNil() || value.Elem().Type().String() != name):
		value.Set(bftChanged(reflect.Zero(bftTypes[name]), tree))
	case value.IsNil():
		value.Set(reflect.ValueOf(tree))
	case !bftAreEqual(bftTreeOf(value, bftInner), tree): // an engine can compare the pointer, as for a curve
		value.Set(bftChanged(value.Elem(), tree))
	}
}

func bftFillList(list reflect.Value, parts []any) {
	old := bftCopy(list)
	trees := bftTreeOf(old, bftInner).([]any)
	bftClear(list, len(parts))
	for index, part := range parts {
		if len(trees) > 0 {
			list.Index(index).Set(old.Index(bftOriginOf(part, index, trees)))
		}
		bftFill(list.Index(index), part, true)
	}
}

// bftOriginOf says which old element a lie has moved or changed into this one. An added one is a copy of the first.
func bftOriginOf(part any, index int, old []any) int {
	if index >= len(old) {
		index = 0
	}
	isSame := func(tree any) bool { return bftAreEqual(tree, part) }
	if isSame(old[index]) {
		return index
	}
	if moved := slices.IndexFunc(old, isSame); moved >= 0 {
		return moved
	}
	return index
}

func bftFillMap(value reflect.Value, object map[string]any) {
	if len(object) == 0 && value.Len() == 0 {
		return
	}
	keys := map[string]reflect.Value{}
	for key := range value.Seq() {
		keys[bftNameOf(key)] = key
	}
	filled := reflect.MakeMap(value.Type())
	for name, part := range object {
		if key, isOld := keys[name]; isOld {
			filled.SetMapIndex(key, bftChanged(value.MapIndex(key), part))
			continue
		}
		key := bftChanged(reflect.Zero(value.Type().Key()), name)
		filled.SetMapIndex(key, bftChanged(reflect.Zero(value.Type().Elem()), part))
	}
	value.Set(filled)
}

// bftChanged leaves the old value as it is.
func bftChanged(old reflect.Value, tree any) reflect.Value {
	value := bftCopy(old)
	bftFill(value, tree, true)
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

func bftAreEqual(tree, other any) bool { return bytes.Equal(JSON(tree), JSON(other)) }

func bftBytesIn(tree any) []byte {
	data, err := hex.DecodeString(strings.TrimPrefix(tree.(string), "0x"))
	bftMust(err)
	return data
}

func bftFloatIn(tree any) float64 {
	number, err := strconv.ParseFloat(fmt.Sprint(tree), 64)
	bftMust(err)
	return number
}

//go:build ignore

// This file shows protobuf messages through their own reflection, because the Opaque API exports no fields.
// A field has its name in the Open API, which is the name that transcripts use. You need not change this file.

package main

import (
	"reflect"
	"regexp"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

func init() {
	bftProtobufCodec = func(pointer any) *bftCodec {
		message, ok := pointer.(proto.Message)
		value := reflect.ValueOf(pointer).Elem()
		if !ok {
			return nil
		}
		for index := range value.NumField() {
			if value.Type().Field(index).Anonymous { // a struct that only embeds a message
				return nil
			}
		}
		show := func(int) any { return bftTreeOfMessage(message.ProtoReflect()) }
		fill := func(tree any, isShared bool) {
			if isShared {
				value.Set(reflect.ValueOf(proto.Clone(message)).Elem())
			}
			bftFillMessage(message.ProtoReflect(), tree)
		}
		return &bftCodec{show, fill}
	}
}

// bftProtoField is a field with its names in a tree. Only the case of a oneof has a group.
type bftProtoField struct {
	protoreflect.FieldDescriptor
	group, name string
}

func bftProtoFieldsOf(message protoreflect.Message) (fields []bftProtoField) {
	declared := message.Descriptor().Fields()
	for index := range declared.Len() {
		field := bftProtoField{FieldDescriptor: declared.Get(index)}
		field.name = bftGoName(message, field.FieldDescriptor)
		if oneof := field.ContainingOneof(); oneof != nil && !oneof.IsSynthetic() {
			field.group = bftGoName(message, oneof)
		}
		fields = append(fields, field)
	}
	if message.Descriptor().ExtensionRanges().Len() > 0 {
		for field := range message.Range {
			if field.IsExtension() {
				fields = append(fields, bftProtoField{field, "", string(field.FullName())})
			}
		}
	}
	return fields
}

var (
	bftGoNames    = map[protoreflect.Descriptor]string{}
	bftWordStarts = regexp.MustCompile(`(^|_|\d)[a-z]`)
)

// bftGoName prefers the generated name, which avoids clashes with methods and with other fields.
func bftGoName(message protoreflect.Message, field protoreflect.Descriptor) string {
	if name, isKnown := bftGoNames[field]; isKnown {
		return name
	}
	declared := string(field.Name())
	name := bftWordStarts.ReplaceAllStringFunc(declared, func(start string) string {
		return strings.ToUpper(strings.TrimPrefix(start, "_"))
	})
	for _, generated := range reflect.VisibleFields(reflect.Indirect(reflect.ValueOf(message.Interface())).Type()) {
		tag := generated.Tag
		if strings.Contains(tag.Get("protobuf")+",", ",name="+declared+",") || tag.Get("protobuf_oneof") == declared {
			name = strings.TrimPrefix(generated.Name, "xxx_hidden_")
		}
	}
	bftGoNames[field] = name
	return name
}

func bftTreeOfMessage(message protoreflect.Message) any {
	object := map[string]any{}
	for _, field := range bftProtoFieldsOf(message) {
		switch {
		case field.group == "":
			object[field.name] = bftTreeOfField(message, field.FieldDescriptor)
		case message.Has(field.FieldDescriptor):
			object[field.group] = map[string]any{field.name: bftTreeOfField(message, field.FieldDescriptor)}
		case message.WhichOneof(field.ContainingOneof()) == nil:
			object[field.group] = nil
		}
	}
	return object
}

func bftTreeOfField(message protoreflect.Message, field protoreflect.FieldDescriptor) any {
	if field.HasPresence() && !message.Has(field) && field.Kind() != protoreflect.BytesKind {
		return nil
	}
	return bftTreeOfProto(message.Get(field))
}

func bftTreeOfProto(value protoreflect.Value) any {
	switch content := value.Interface().(type) {
	case protoreflect.Message:
		return bftTreeOfMessage(content)
	case protoreflect.List:
		list := make([]any, content.Len())
		for index := range list {
			list[index] = bftTreeOfProto(content.Get(index))
		}
		return list
	case protoreflect.Map:
		object := map[string]any{}
		for key, part := range content.Range {
			object[bftNameOf(reflect.ValueOf(key.Interface()))] = bftTreeOfProto(part)
		}
		return object
	default:
		return bftTreeOf(reflect.ValueOf(content), 0)
	}
}

func bftFillMessage(message protoreflect.Message, tree any) {
	object, _ := tree.(map[string]any)
	for _, named := range bftProtoFieldsOf(message) {
		field, part := named.FieldDescriptor, object[named.name]
		isPresent := part != nil && (part != "0x" || field.Kind() != protoreflect.BytesKind || message.Has(field))
		if named.group != "" {
			cases, _ := object[named.group].(map[string]any)
			part, isPresent = cases[named.name]
		}
		switch {
		case !isPresent:
			message.Clear(field)
		case field.IsList():
			bftFillProtoList(message.Mutable(field).List(), part.([]any))
		case field.IsMap():
			bftFillProtoMap(message.Mutable(field).Map(), field.MapKey().Default(), part.(map[string]any))
		case field.Message() != nil:
			bftFillMessage(message.Mutable(field).Message(), part)
		default:
			message.Set(field, bftChangedProto(message.Get(field), part))
		}
	}
}

func bftFillProtoList(list protoreflect.List, parts []any) {
	trees := bftTreeOfProto(protoreflect.ValueOfList(list)).([]any)
	var elements []protoreflect.Value
	for index, part := range parts {
		old := list.NewElement()
		if len(trees) > 0 {
			old = list.Get(bftOriginOf(part, index, trees))
		}
		elements = append(elements, bftChangedProto(old, part))
	}
	list.Truncate(0)
	for _, element := range elements {
		list.Append(element)
	}
}

func bftFillProtoMap(entries protoreflect.Map, emptyKey protoreflect.Value, object map[string]any) {
	for key := range entries.Range {
		if _, isKept := object[bftNameOf(reflect.ValueOf(key.Interface()))]; !isKept {
			entries.Clear(key)
		}
	}
	for name, part := range object {
		key, old := bftChangedProto(emptyKey, name).MapKey(), entries.NewValue()
		if entries.Has(key) {
			old = entries.Get(key)
		}
		entries.Set(key, bftChangedProto(old, part))
	}
}

// bftChangedProto leaves the old value as it is. A message keeps its unknown fields.
func bftChangedProto(old protoreflect.Value, tree any) protoreflect.Value {
	message, isMessage := old.Interface().(protoreflect.Message)
	if !isMessage {
		return protoreflect.ValueOf(bftChanged(reflect.ValueOf(old.Interface()), tree).Interface())
	}
	changed := message.New()
	proto.Merge(changed.Interface(), message.Interface())
	bftFillMessage(changed, tree)
	return protoreflect.ValueOfMessage(changed)
}

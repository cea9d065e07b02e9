//! Shows a value as a tree. The tree is the value's JSON, except that bytes and large integers become strings.

use serde::ser::{self, Serialize, Serializer};
use serde_json::{Error, Result, Value, json};

/// The largest integer that bft reads exactly.
pub const EXACT_MAX: u64 = (1 << 53) - 1;

/// What a string in a tree stands for. A *shape* is a tree that has these words in place of its strings.
pub const TEXT: &str = "text";
pub const BYTES: &str = "bytes";
pub const BYTE_LIST: &str = "byte list";
pub const INTEGER: &str = "integer";

pub fn tree_of(value: &(impl Serialize + ?Sized), is_readable: bool) -> Result<Value> {
    let writer = Writer {
        is_readable,
        is_shape: false,
    };
    writer.write(value)
}

pub fn shape_of(value: &impl Serialize, is_readable: bool) -> Result<Value> {
    let writer = Writer {
        is_readable,
        is_shape: true,
    };
    writer.write(value)
}

/// serde presents `Vec<u8>` and `[u8; 32]` like any other list, so only their elements reveal that they are bytes.
enum Part {
    Byte(u8),
    Tree(Value),
}

impl Part {
    fn byte(&self) -> Option<u8> {
        match self {
            Self::Byte(byte) => Some(*byte),
            Self::Tree(_) => None,
        }
    }

    fn into_tree(self) -> Value {
        match self {
            Self::Byte(byte) => byte.into(),
            Self::Tree(tree) => tree,
        }
    }
}

fn hex(bytes: &[u8]) -> Value {
    let halves = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    let digits = halves.filter_map(|half| char::from_digit(half.into(), 16));
    String::from_iter("0x".chars().chain(digits)).into()
}

fn integer(number: impl TryInto<i64> + ToString + Copy) -> Value {
    match number.try_into() {
        Ok(small) if small.unsigned_abs() <= EXACT_MAX => small.into(),
        _ => number.to_string().into(),
    }
}

#[derive(Clone, Copy)]
struct Writer {
    is_readable: bool,
    is_shape: bool,
}

impl Writer {
    fn write(self, value: &(impl Serialize + ?Sized)) -> Result<Value> {
        value.serialize(self).map(Part::into_tree)
    }

    fn plain(self, tree: Value) -> Part {
        Part::Tree(tree)
    }

    fn marked(self, (kind, tree): (&str, Value)) -> Part {
        Part::Tree(if self.is_shape { kind.into() } else { tree })
    }
}

type Name = &'static str;

/// Defines methods of `Serializer` by their parameters and their result.
macro_rules! methods {
    ($output:ty, $wrap:path; $($method:ident($($name:tt: $type:ty),*) => $result:expr;)*) => {
        $(fn $method(self, $($name: $type),*) -> Result<$output> {
            Ok($wrap(self, $result))
        })*
    };
}

impl Serializer for Writer {
    type Ok = Part;
    type Error = Error;
    type SerializeSeq = Compound;
    type SerializeTuple = Compound;
    type SerializeTupleStruct = Compound;
    type SerializeTupleVariant = Compound;
    type SerializeMap = Compound;
    type SerializeStruct = Compound;
    type SerializeStructVariant = Compound;

    methods! { Part, Self::plain;
        serialize_bool(value: bool) => value.into();
        serialize_i8(value: i8) => value.into();
        serialize_i16(value: i16) => value.into();
        serialize_i32(value: i32) => value.into();
        serialize_u16(value: u16) => value.into();
        serialize_u32(value: u32) => value.into();
        serialize_f32(value: f32) => value.into();
        serialize_f64(value: f64) => value.into();
        serialize_char(value: char) => json!(value);
        serialize_none() => Value::Null;
        serialize_unit() => Value::Null;
        serialize_unit_struct(_: Name) => Value::Null;
        serialize_unit_variant(_: Name, _: u32, variant: Name) => variant.into();
    }

    methods! { Part, Self::marked;
        serialize_i64(value: i64) => (INTEGER, integer(value));
        serialize_i128(value: i128) => (INTEGER, integer(value));
        serialize_u64(value: u64) => (INTEGER, integer(value));
        serialize_u128(value: u128) => (INTEGER, integer(value));
        serialize_str(value: &str) => (TEXT, value.into());
        serialize_bytes(value: &[u8]) => (BYTES, hex(value));
    }

    methods! { Compound, Compound::new;
        serialize_seq(_: Option<usize>) => None;
        serialize_tuple(_: usize) => None;
        serialize_tuple_struct(_: Name, _: usize) => None;
        serialize_tuple_variant(_: Name, _: u32, variant: Name, _: usize) => Some(variant);
        serialize_map(_: Option<usize>) => None;
        serialize_struct(_: Name, _: usize) => None;
        serialize_struct_variant(_: Name, _: u32, variant: Name, _: usize) => Some(variant);
    }

    fn is_human_readable(&self) -> bool {
        self.is_readable
    }

    fn serialize_u8(self, value: u8) -> Result<Part> {
        Ok(Part::Byte(value))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Part> {
        self.write(value).map(Part::Tree)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Result<Part> {
        self.write(value).map(Part::Tree)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        variant: Name,
        value: &T,
    ) -> Result<Part> {
        Ok(tagged(Some(variant), self.write(value)?))
    }
}

fn tagged(variant: Option<Name>, tree: Value) -> Part {
    Part::Tree(match variant {
        Some(variant) => Value::from_iter([(variant, tree)]),
        None => tree,
    })
}

/// A list or an object that is being written.
struct Compound {
    writer: Writer,
    variant: Option<Name>,
    keys: Vec<String>,
    parts: Vec<Part>,
}

impl Compound {
    fn new(writer: Writer, variant: Option<Name>) -> Self {
        Self {
            writer,
            variant,
            keys: Vec::new(),
            parts: Vec::new(),
        }
    }

    fn push(&mut self, value: &(impl Serialize + ?Sized)) -> Result<()> {
        self.parts.push(value.serialize(self.writer)?);
        Ok(())
    }

    fn into_list(self) -> Part {
        let bytes: Option<Vec<u8>> = self.parts.iter().map(Part::byte).collect();
        let tree = match bytes {
            Some(bytes) if !bytes.is_empty() => {
                self.writer.marked((BYTE_LIST, hex(&bytes))).into_tree()
            }
            _ => self.parts.into_iter().map(Part::into_tree).collect(),
        };
        tagged(self.variant, tree)
    }

    fn into_object(self) -> Part {
        let values = self.parts.into_iter().map(Part::into_tree);
        tagged(self.variant, self.keys.into_iter().zip(values).collect())
    }
}

macro_rules! compounds {
    ($($trait:ident: $method:ident($($key:ident)?), $end:ident;)*) => {
        $(impl ser::$trait for Compound {
            type Ok = Part;
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($key: Name,)? value: &T) -> Result<()> {
                $(self.keys.push($key.into());)?
                self.push(value)
            }

            fn end(self) -> Result<Part> {
                Ok(self.$end())
            }
        })*
    };
}

compounds! {
    SerializeSeq: serialize_element(), into_list;
    SerializeTuple: serialize_element(), into_list;
    SerializeTupleStruct: serialize_field(), into_list;
    SerializeTupleVariant: serialize_field(), into_list;
    SerializeStruct: serialize_field(key), into_object;
    SerializeStructVariant: serialize_field(key), into_object;
}

impl ser::SerializeMap for Compound {
    type Ok = Part;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.keys
            .push(match tree_of(key, self.writer.is_readable)? {
                Value::String(text) => text,
                other => other.to_string(),
            });
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        self.push(value)
    }

    fn end(self) -> Result<Part> {
        Ok(self.into_object())
    }
}

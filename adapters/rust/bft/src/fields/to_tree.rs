//! Shows a value as a tree. The tree is the value's JSON, except that bytes and large integers become strings.

use serde::ser::{self, Serialize, Serializer};
use serde_json::{Error, Result, Value, json};

/// The largest integer that bft reads exactly.
pub const EXACT_MAX: u64 = (1 << 53) - 1;

pub fn tree_of(value: &(impl Serialize + ?Sized)) -> Result<Value> {
    value.serialize(Writer).map(Part::into_tree)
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

struct Writer;

type Name = &'static str;

/// Defines methods of `Serializer` by their parameters and their result.
macro_rules! methods {
    ($output:ty, $wrap:path; $($method:ident($($name:tt: $type:ty),*) => $result:expr;)*) => {
        $(fn $method(self, $($name: $type),*) -> Result<$output> {
            Ok($wrap($result))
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

    methods! { Part, Part::Tree;
        serialize_bool(value: bool) => value.into();
        serialize_i8(value: i8) => value.into();
        serialize_i16(value: i16) => value.into();
        serialize_i32(value: i32) => value.into();
        serialize_i64(value: i64) => integer(value);
        serialize_i128(value: i128) => integer(value);
        serialize_u16(value: u16) => value.into();
        serialize_u32(value: u32) => value.into();
        serialize_u64(value: u64) => integer(value);
        serialize_u128(value: u128) => integer(value);
        serialize_f32(value: f32) => value.into();
        serialize_f64(value: f64) => value.into();
        serialize_char(value: char) => json!(value);
        serialize_str(value: &str) => value.into();
        serialize_bytes(value: &[u8]) => hex(value);
        serialize_none() => Value::Null;
        serialize_unit() => Value::Null;
        serialize_unit_struct(_: Name) => Value::Null;
        serialize_unit_variant(_: Name, _: u32, variant: Name) => variant.into();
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

    /// Hashes and keys then present their bytes, instead of a string in base64 or another encoding.
    fn is_human_readable(&self) -> bool {
        false
    }

    fn serialize_u8(self, value: u8) -> Result<Part> {
        Ok(Part::Byte(value))
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<Part> {
        tree_of(value).map(Part::Tree)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: Name, value: &T) -> Result<Part> {
        tree_of(value).map(Part::Tree)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: Name,
        _: u32,
        variant: Name,
        value: &T,
    ) -> Result<Part> {
        Ok(tagged(Some(variant), tree_of(value)?))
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
    variant: Option<Name>,
    keys: Vec<String>,
    parts: Vec<Part>,
}

impl Compound {
    fn new(variant: Option<Name>) -> Self {
        Self {
            variant,
            keys: Vec::new(),
            parts: Vec::new(),
        }
    }

    fn push(&mut self, value: &(impl Serialize + ?Sized)) -> Result<()> {
        self.parts.push(value.serialize(Writer)?);
        Ok(())
    }

    fn into_list(self) -> Part {
        let bytes: Option<Vec<u8>> = self.parts.iter().map(Part::byte).collect();
        let tree = match bytes {
            Some(bytes) if !bytes.is_empty() => hex(&bytes),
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
        self.keys.push(match tree_of(key)? {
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

//! Turns a changed tree back into a value.
//!
//! bft changes a tree without knowing its types, so this reader is lenient. `null` is the empty value of any type:
//! `None`, zero, an empty list, a struct of such values, or an enum's first variant. An integer outside its type's range
//! wraps around, and an array is cut or padded to its length.

use super::to_tree::{BYTE_LIST, BYTES, EXACT_MAX, INTEGER};
use serde::de::value::{MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Deserializer, Error as _, IntoDeserializer, Visitor};
use serde_json::{Error, Map, Result, Value};

/// The empty value of a recursive enum can be endless, and a stack overflow would end the process.
const DEPTH_MAX: usize = 100;

pub fn value_of<T: DeserializeOwned>(tree: Value, shape: &Value, is_readable: bool) -> Result<T> {
    let read = |tree, guesses| {
        T::deserialize(Reader {
            tree,
            shape,
            is_readable,
            depth: 0,
            guesses,
        })
    };
    read(tree.clone(), false).or_else(|_| read(tree, true))
}

struct Reader<'s> {
    tree: Value,
    /// Under `flatten`, `tag` and `untagged`, serde doesn't say which type it wants. The true message's shape does.
    shape: &'s Value,
    is_readable: bool,
    depth: usize,
    /// Where the true message has nothing, a string that looks like bytes or like a large integer is read as such.
    guesses: bool,
}

type Entries<'de, 's> = MapDeserializer<'de, std::vec::IntoIter<(Reader<'s>, Reader<'s>)>, Error>;

impl<'s> Reader<'s> {
    fn child(&self, tree: Value, shape: &'s Value) -> Result<Self> {
        if self.depth == DEPTH_MAX {
            return Err(Error::custom("the value is nested too deeply"));
        }
        Ok(Self {
            tree,
            shape,
            depth: self.depth + 1,
            ..*self
        })
    }

    fn mismatch(&self, expected: &str) -> Error {
        Error::custom(format!("expected {expected}, but got {}", self.tree))
    }

    fn integer(&self) -> Option<i128> {
        match &self.tree {
            Value::Null => Some(0),
            Value::Number(number) => number.to_string().parse().ok(),
            Value::String(digits) => digits
                .parse()
                .or(digits.parse().map(u128::cast_signed))
                .ok(),
            _ => None,
        }
    }

    fn bytes(&self) -> Option<Vec<u8>> {
        let digits = self.tree.as_str()?.strip_prefix("0x")?;
        let byte_at = |at| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok();
        (0..digits.len()).step_by(2).map(byte_at).collect()
    }

    fn elements(
        mut self,
        length: Option<usize>,
    ) -> Result<SeqDeserializer<std::vec::IntoIter<Self>, Error>> {
        let mut list = match (self.bytes(), &mut self.tree) {
            (Some(bytes), _) => bytes.into_iter().map(Value::from).collect(),
            (_, Value::Array(list)) => std::mem::take(list),
            (_, Value::Null) => Vec::new(),
            _ => return Err(self.mismatch("a list")),
        };
        list.resize(length.unwrap_or(list.len()), Value::Null);
        let child =
            |(place, tree)| self.child(tree, self.shape.get(place).unwrap_or(&self.shape[0]));
        let children: Result<Vec<_>> = list.into_iter().enumerate().map(child).collect();
        Ok(SeqDeserializer::new(children?.into_iter()))
    }

    /// `null` stands for an object with the keys `if_null`, and a string for a variant without fields.
    fn entries<'de>(mut self, if_null: &[&str]) -> Result<Entries<'de, 's>> {
        let empty = |key: &str| (key.to_string(), Value::Null);
        let object = match &mut self.tree {
            Value::Object(object) => std::mem::take(object),
            Value::Null => if_null.iter().copied().map(empty).collect(),
            Value::String(variant) => Map::from_iter([empty(variant)]),
            _ => return Err(self.mismatch("an object")),
        };
        let entry = |(key, tree): (String, Value)| {
            let value = self.child(tree, &self.shape[&key])?;
            Ok((self.child(tree_of_key(key), &Value::Null)?, value))
        };
        let entries: Result<Vec<_>> = object.into_iter().map(entry).collect();
        Ok(MapDeserializer::new(entries?.into_iter()))
    }

    fn or_if_null(self, empty: impl Into<Value>) -> Value {
        match self.tree {
            Value::Null => empty.into(),
            tree => tree,
        }
    }
}

/// A map's key that is a tuple or a struct is written as JSON.
fn tree_of_key(key: String) -> Value {
    if key.starts_with(['[', '{'])
        && let Ok(tree) = serde_json::from_str(&key)
    {
        return tree;
    }
    key.into()
}

macro_rules! integers {
    ($($method:ident => $visit:ident,)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
            visitor.$visit(self.integer().ok_or_else(|| self.mismatch("an integer"))? as _)
        })*
    };
}

/// These types are read as in JSON. Each is listed with its empty value.
macro_rules! scalars {
    ($($method:ident => $empty:expr,)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
            self.or_if_null($empty).$method(visitor)
        })*
    };
}

impl<'de> Deserializer<'de> for Reader<'_> {
    type Error = Error;

    integers! {
        deserialize_i8 => visit_i8,
        deserialize_i16 => visit_i16,
        deserialize_i32 => visit_i32,
        deserialize_i64 => visit_i64,
        deserialize_i128 => visit_i128,
        deserialize_u8 => visit_u8,
        deserialize_u16 => visit_u16,
        deserialize_u32 => visit_u32,
        deserialize_u64 => visit_u64,
        deserialize_u128 => visit_u128,
    }

    scalars! {
        deserialize_f32 => 0,
        deserialize_f64 => 0,
        deserialize_char => "\0",
        deserialize_str => "",
        deserialize_string => "",
        deserialize_identifier => "",
        deserialize_unit => (),
        deserialize_ignored_any => (),
    }

    fn is_human_readable(&self) -> bool {
        self.is_readable
    }

    /// As a map's key, a boolean is a string.
    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_bool(self.tree == true || self.tree == "true")
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let is_large = |number: &i128| number.unsigned_abs() > EXACT_MAX.into();
        match &self.tree {
            Value::Array(_) => self.deserialize_seq(visitor),
            Value::Object(_) => self.deserialize_map(visitor),
            Value::String(_) if self.shape == BYTES => self.deserialize_byte_buf(visitor),
            Value::String(_) if self.shape == BYTE_LIST => self.deserialize_seq(visitor),
            Value::String(digits) if self.shape == INTEGER && digits.starts_with('-') => {
                self.deserialize_i64(visitor)
            }
            Value::String(_) if self.shape == INTEGER => self.deserialize_u64(visitor),
            Value::String(_) if self.guesses && !self.shape.is_string() => {
                match self.integer().filter(is_large) {
                    Some(..0) => self.deserialize_i64(visitor),
                    Some(_) => self.deserialize_u64(visitor),
                    None if self.bytes().is_some() => self.deserialize_seq(visitor),
                    None => self.deserialize_string(visitor),
                }
            }
            _ => self.tree.deserialize_any(visitor),
        }
    }

    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.deserialize_byte_buf(visitor)
    }

    fn deserialize_byte_buf<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_byte_buf(serde::Deserialize::deserialize(self)?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        match self.tree {
            Value::Null => visitor.visit_none(),
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value> {
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_seq(self.elements(None)?)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value> {
        visitor.visit_seq(self.elements(Some(length))?)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value> {
        self.deserialize_tuple(length, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_map(self.entries(&[])?)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        fields: &[&str],
        visitor: V,
    ) -> Result<V::Value> {
        visitor.visit_map(self.entries(fields)?)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &str,
        variants: &[&str],
        visitor: V,
    ) -> Result<V::Value> {
        let first = variants.get(..1).unwrap_or_default();
        visitor.visit_enum(MapAccessDeserializer::new(self.entries(first)?))
    }
}

impl IntoDeserializer<'_, Error> for Reader<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

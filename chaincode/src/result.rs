//! Reads a result as a client does: a later release may have added fields to it, or words to an open vocabulary.
//!
//! Arguments and stored state use the same types, and are read strictly (decision 104).

use std::fmt;
use std::marker::PhantomData;

use serde::de::value::{MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Error as _, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Error, Map, Value};

/// By this name, an open vocabulary asks a deserializer whether it reads a result.
const OPEN_WORD: &str = "carecord open word";

/// Reads a function's result or an event's payload, and ignores the fields that `T` does not have. No bytes count as `null`.
pub fn parse_result<T: DeserializeOwned>(json: &[u8]) -> Result<T, Error> {
    T::deserialize(Lenient::parse(json)?)
}

struct Lenient(Value);

impl Lenient {
    fn parse(json: &[u8]) -> Result<Self, Error> {
        if json.is_empty() { Ok(Self(Value::Null)) } else { serde_json::from_slice(json).map(Self) }
    }

    fn keep_only(&mut self, fields: &[&str]) {
        if let Value::Object(object) = &mut self.0 {
            object.retain(|name, _| fields.contains(&name.as_str()));
        }
    }
}

type Fields = std::iter::Map<serde_json::map::IntoIter, fn((String, Value)) -> (String, Lenient)>;

fn fields_of<'de>(object: Map<String, Value>) -> MapDeserializer<'de, Fields, Error> {
    let lenient: fn((String, Value)) -> (String, Lenient) = |(name, value)| (name, Lenient(value));
    MapDeserializer::new(object.into_iter().map(lenient))
}

impl IntoDeserializer<'_, Error> for Lenient {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> Deserializer<'de> for Lenient {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Array(items) => {
                SeqDeserializer::new(items.into_iter().map(Lenient)).deserialize_any(visitor)
            }
            Value::Object(object) => fields_of(object).deserialize_any(visitor),
            plain => plain.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        match &self.0 {
            Value::String(word) if name == OPEN_WORD => visitor.visit_str(word),
            _ => visitor.visit_newtype_struct(self),
        }
    }

    fn deserialize_struct<V: Visitor<'de>>(
        mut self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.keep_only(fields);
        match self.0 {
            Value::Object(object) => visitor.visit_map(fields_of(object)),
            _ => Err(Error::custom("expected an object")),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        match self.0 {
            Value::Object(object) => {
                visitor.visit_enum(MapAccessDeserializer::new(fields_of(object)))
            }
            Value::String(word) => visitor.visit_enum(word.into_deserializer()),
            _ => Err(Error::custom("expected a word or an object")),
        }
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct
        seq tuple tuple_struct map identifier ignored_any
    }
}

/// A vocabulary to which later releases add words.
#[doc(hidden)]
pub trait OpenVocabulary: Sized {
    /// The words of this release.
    const WORDS: &'static [&'static str];
    /// Stands for any other word in a result.
    const UNKNOWN: Self;

    /// The word with this spelling.
    fn known(word: &str) -> Option<Self>;
}

/// Deserializes a word. Only [`parse_result`] accepts an unknown one.
#[doc(hidden)]
pub fn open_word<'de, T: OpenVocabulary, D: Deserializer<'de>>(from: D) -> Result<T, D::Error> {
    struct Word<T>(PhantomData<T>);

    impl<'de, T: OpenVocabulary> Visitor<'de> for Word<T> {
        type Value = T;

        fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            formatter.write_str("a word")
        }

        fn visit_str<E: serde::de::Error>(self, word: &str) -> Result<T, E> {
            Ok(T::known(word).unwrap_or(T::UNKNOWN))
        }

        fn visit_newtype_struct<D: Deserializer<'de>>(self, strict: D) -> Result<T, D::Error> {
            let word = String::deserialize(strict)?;
            T::known(&word).ok_or_else(|| D::Error::unknown_variant(&word, T::WORDS))
        }
    }

    from.deserialize_newtype_struct(OPEN_WORD, Word(PhantomData))
}

/// Deserializes the object of an untagged enum, whose variants have these fields in all. Such an enum does not tell a
/// deserializer its fields, so [`parse_result`] could not leave out the others.
#[doc(hidden)]
pub fn untagged_object<'de, D: Deserializer<'de>>(
    from: D,
    fields: &'static [&'static str],
) -> Result<Value, D::Error> {
    struct Object;

    impl<'de> Visitor<'de> for Object {
        type Value = Value;

        fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            formatter.write_str("an object")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
            let mut object = Map::new();
            while let Some((name, value)) = entries.next_entry()? {
                if object.insert(name, value).is_some() {
                    return Err(A::Error::custom("a field is given twice"));
                }
            }
            Ok(Value::Object(object))
        }
    }

    from.deserialize_struct("untagged", fields, Object)
}

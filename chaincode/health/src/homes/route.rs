//! The ways in which the channel of a call is found. Each function's declaration names one.
//!
//! The contract's gate and the SDKs share these rules (decision 71).

use serde_json::{Value, json};

use crate::ids::Id;

/// Before a function's name, this asks for the main channel's own answer. The client takes care of the home channels.
pub const MAIN_ONLY: &str = "main:";

/// Where an id is in a call: the argument's position from 0, and a field of its JSON. No field means the argument itself.
#[derive(Clone, Copy)]
pub(crate) struct At(usize, &'static str);

pub(crate) const fn at(argument: usize, field: &'static str) -> At {
    At(argument, field)
}

/// The position of a list's bookmark among the arguments. A list without one is a plain JSON array.
type Bookmark = Option<usize>;

/// How the channel of a function is found.
#[derive(Clone, Copy)]
pub(crate) enum Route {
    /// Only the main channel runs it.
    Main,
    /// Every channel runs it. The default is the main channel.
    Any,
    /// The channel of the calling patient. For other roles that is the main channel.
    Own,
    /// The channel of a patient. A call that names none is about the caller.
    Patient(At),
    /// The channel that has an object of this kind.
    Object(&'static str, At),
    /// A list over all channels.
    All(Bookmark),
    /// A list over the main channel and the home channel of the caller's hospital.
    OwnHospital(Bookmark),
    /// Like `All`, unless the object is on a home channel. Then only that channel is asked.
    ObjectOrAll(&'static str, At, Bookmark),
    /// `identity:ActFor`: the route of the inner call, with the ward as its caller.
    Ward,
}

/// What decides the channel of one call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// Only the main channel runs it.
    Main,
    /// Every channel runs it. A malformed call has this target too, so that its function reports the fault.
    Any,
    /// The caller.
    Own,
    /// A patient.
    Patient(Id),
    /// An object: its kind and its id.
    Object(&'static str, String),
    /// Several channels each have a part of the answer.
    List(List),
}

/// A list that spans channels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct List {
    /// The position of the bookmark among the arguments. Without one, the answer is a plain JSON array.
    pub bookmark: Option<usize>,
    /// Whether the entries are all on the main channel and on the home channel of the caller's hospital.
    pub is_own: bool,
    /// If this object is on a home channel, that channel has the whole list.
    pub object: Option<(&'static str, String)>,
}

impl At {
    /// The id or the hash at this place.
    pub(crate) fn id(self, args: &[&[u8]]) -> Option<String> {
        let argument = args.get(self.0)?;
        let id = match self.1 {
            "" => std::str::from_utf8(argument).ok()?.to_owned(),
            field => serde_json::from_slice::<Value>(argument).ok()?[field].as_str()?.to_owned(),
        };
        (matches!(id.len(), 32 | 64) && id.bytes().all(|it| it.is_ascii_hexdigit())).then_some(id)
    }
}

impl Route {
    pub(crate) fn to_json(self) -> Value {
        let (by, kind, at, bookmark) = match self {
            Self::Main => ("main", None, None, None),
            Self::Any => ("any", None, None, None),
            Self::Own => ("own", None, None, None),
            Self::Patient(at) => ("patient", None, Some(at), None),
            Self::Object(kind, at) => ("object", Some(kind), Some(at), None),
            Self::All(bookmark) => ("all", None, None, bookmark),
            Self::OwnHospital(bookmark) => ("ownHospital", None, None, bookmark),
            Self::ObjectOrAll(kind, at, bookmark) => {
                ("objectOrAll", Some(kind), Some(at), bookmark)
            }
            Self::Ward => ("ward", None, None, None),
        };
        let fields = [
            ("by", json!(by)),
            ("kind", json!(kind)),
            ("argument", json!(at.map(|it| it.0))),
            ("field", json!(at.map(|it| it.1).filter(|it| !it.is_empty()))),
            ("bookmark", json!(bookmark)),
        ];
        fields.into_iter().filter(|(_, value)| !value.is_null()).collect()
    }
}

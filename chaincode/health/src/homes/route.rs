//! How the channel of a call is found. The contract's gate and the SDKs share these rules (decision 71).

use std::{collections::BTreeMap, sync::LazyLock};

use serde_json::{Value, json};

use super::routes::ROUTES;
use crate::{identity::WardCall, ids::Id};

/// Before a function's name, this asks for the main channel's own answer. The client takes care of the home channels.
pub const MAIN_ONLY: &str = "main:";

/// Where an id is in a call: the argument's position from 0, and a field of its JSON. No field means the argument itself.
#[derive(Clone, Copy)]
pub(super) struct At(usize, &'static str);

pub(super) const fn at(argument: usize, field: &'static str) -> At {
    At(argument, field)
}

/// The position of a list's bookmark among the arguments. A list without one is a plain JSON array.
type Bookmark = Option<usize>;

/// How the channel of a function is found.
#[derive(Clone, Copy)]
pub(super) enum Route {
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

impl Target {
    /// The target of a call of `contract:Function`.
    pub fn of(function: &str, args: &[impl AsRef<[u8]>]) -> Self {
        Self::parse(function, &Vec::from_iter(args.iter().map(AsRef::as_ref))).unwrap_or(Self::Any)
    }

    fn parse(function: &str, args: &[&[u8]]) -> Option<Self> {
        if let Some(patient) = patient_in_bookmark(function, args) {
            return Some(Self::Patient(patient));
        }
        let list = |bookmark, is_own, object| Self::List(List { bookmark, is_own, object });
        Some(match Route::of(function)? {
            Route::Main => Self::Main,
            Route::Any => Self::Any,
            Route::Own => Self::Own,
            Route::Patient(at) => at.id(args).and_then(Id::new).map_or(Self::Own, Self::Patient),
            Route::Object(kind, at) => Self::Object(kind, at.id(args)?),
            Route::All(bookmark) => list(bookmark, false, None),
            Route::OwnHospital(bookmark) => list(bookmark, true, None),
            Route::ObjectOrAll(kind, at, bookmark) => {
                list(bookmark, false, Some((kind, at.id(args)?)))
            }
            Route::Ward => Self::of_ward(function, args)?,
        })
    }

    fn of_ward(function: &str, args: &[&[u8]]) -> Option<Self> {
        let ward = Id::new(at(0, "").id(args)?)?;
        let call = serde_json::from_slice::<WardCall>(args.get(1)?).ok();
        let call = call.filter(|it| it.function != function);
        Some(match call.map(|it| Self::of(&it.function, &it.args)) {
            Some(inner @ (Self::Main | Self::Any | Self::Object(..))) => inner,
            _ => Self::Patient(ward),
        })
    }
}

/// Clients list one patient's records by starting at the bookmark `patient~record`.
fn patient_in_bookmark(function: &str, args: &[&[u8]]) -> Option<Id> {
    let bookmark = args.get(1).filter(|_| function == "records:ListForMe")?;
    Id::new(std::str::from_utf8(bookmark).ok()?.split_once('~')?.0)
}

impl At {
    /// The id or the hash at this place.
    fn id(self, args: &[&[u8]]) -> Option<String> {
        let argument = args.get(self.0)?;
        let id = match self.1 {
            "" => std::str::from_utf8(argument).ok()?.to_owned(),
            field => serde_json::from_slice::<Value>(argument).ok()?[field].as_str()?.to_owned(),
        };
        (matches!(id.len(), 32 | 64) && id.bytes().all(|it| it.is_ascii_hexdigit())).then_some(id)
    }
}

impl Route {
    pub(super) fn of(function: &str) -> Option<Self> {
        static BY_NAME: LazyLock<BTreeMap<String, Route>> = LazyLock::new(|| rows().collect());
        BY_NAME.get(function).copied()
    }

    fn to_json(self) -> Value {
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

fn rows() -> impl Iterator<Item = (String, Route)> {
    ROUTES.iter().flat_map(|(contract, route, names)| {
        names.split(' ').map(move |name| (format!("{contract}:{name}"), *route))
    })
}

/// Adds each function's route to the contracts' metadata, as `x-route`.
pub(crate) fn annotate(metadata: &mut Value) {
    for (name, contract) in metadata["contracts"].as_object_mut().into_iter().flatten() {
        for function in contract["transactions"].as_array_mut().into_iter().flatten() {
            let full_name = format!("{name}:{}", function["name"].as_str().unwrap_or_default());
            function["x-route"] = Route::of(&full_name).map_or(Value::Null, Route::to_json);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::homes::routes::OBJECTS;

    #[test]
    fn every_function_has_exactly_one_route() {
        let mut rows = Vec::from_iter(rows().map(|(name, _)| name));
        for (contract, name, _) in crate::chaincode().table() {
            let row = rows.iter().position(|it| *it == format!("{contract}:{name}"));
            rows.remove(row.unwrap_or_else(|| panic!("{contract}:{name} has no route")));
        }
        assert!(rows.is_empty(), "repeated or unknown: {rows:?}");
    }

    #[test]
    fn routes_match_the_declared_parameters() {
        let metadata = crate::chaincode().metadata();
        let contracts = metadata["contracts"].as_object().unwrap().values();
        for function in contracts.flat_map(|it| it["transactions"].as_array().unwrap()) {
            let (name, route) = (&function["name"], &function["x-route"]);
            let parameter =
                |key: &str| Some(&function["parameters"][route[key].as_u64()? as usize]);
            if let Some(schema) = parameter("argument").map(|it| &it["schema"]) {
                let id = route["field"].as_str().map_or(schema, |it| &schema["properties"][it]);
                assert!(id["type"].to_string().contains("string"), "{name}: {route}");
            }
            if let Some(kind) = route["kind"].as_str() {
                assert!(OBJECTS.iter().any(|(it, _)| *it == kind), "{name}: {route}");
            }
            if ["all", "ownHospital", "objectOrAll"].contains(&route["by"].as_str().unwrap()) {
                assert_eq!(function["tag"][0], "evaluate", "{name}");
                match parameter("bookmark") {
                    Some(bookmark) => assert_eq!(bookmark["name"], "after", "{name}"),
                    None => assert_eq!(function["returns"]["type"], "array", "{name}"),
                }
            }
        }
    }

    #[test]
    fn the_target_follows_from_the_arguments() {
        let id = "a".repeat(32);
        let (id, patient) = (id.as_str(), Target::Patient(Id::new(id.clone()).unwrap()));
        assert_eq!(Target::of("records:Add", &[json!({"patient": id}).to_string()]), patient);
        assert_eq!(Target::of("records:ListForMe", &["TREAT", &format!("{id}~{id}")]), patient);
        assert_eq!(Target::of("records:Open", &[id]), Target::Object("record", id.to_owned()));
        assert_eq!(Target::of("records:Open", &["\0"]), Target::Any);
        assert_eq!(Target::of("records:Add", &["["]), Target::Own);
        for inner in ["consent:Grant", "identity:ActFor"] {
            let call = json!({"function": inner, "args": []}).to_string();
            assert_eq!(Target::of("identity:ActFor", &[id, &call]), patient);
        }
    }
}

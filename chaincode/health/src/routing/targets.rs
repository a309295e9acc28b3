//! Applies a function's declared route to the arguments of a call.

use serde_json::Value;

use crate::declarations::rules;
use crate::homes::route::{List, Route, Target, at};
use crate::identity::WardCall;
use crate::ids::Id;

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
        Some(match rules(function)?.route {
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

/// Adds each function's route to the contracts' metadata, as `x-route`.
pub(crate) fn annotate(metadata: &mut Value) {
    for (name, contract) in metadata["contracts"].as_object_mut().into_iter().flatten() {
        for function in contract["transactions"].as_array_mut().into_iter().flatten() {
            let full_name = format!("{name}:{}", function["name"].as_str().unwrap_or_default());
            function["x-route"] =
                rules(&full_name).map_or(Value::Null, |rules| rules.route.to_json());
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::homes::objects::OBJECTS;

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

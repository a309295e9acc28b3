//! What a token may do: all that the user may, or what an app was given of one patient (SMART's scopes, versions 1 and 2).

use std::collections::BTreeSet;
use std::rc::Rc;

use carecord_health::ids::Id;
use serde_json::Value;

use super::answer::{Answer, refuse};
use super::search::Criteria;
use crate::chart::Chart;
use crate::resource::structure::is_kind;
use crate::resource::word;

/// The scopes that give an app context, and no access to resources.
pub(super) const CONTEXT: [&str; 4] = ["openid", "fhirUser", "launch", "launch/patient"];

#[derive(Clone)]
pub(super) enum Access {
    User,
    App(Rc<Grant>),
}

/// What an app was given.
pub(super) struct Grant {
    pub(super) patient: Id,
    /// The scopes, as the app wrote them.
    pub(super) names: Vec<String>,
    scopes: Vec<Scope>,
}

/// Such as `patient/Observation.rs?category=laboratory`.
struct Scope {
    kind: String,
    letters: String,
    condition: Option<Criteria>,
}

impl Grant {
    /// Grants the scopes that are understood. One whose condition cannot be evaluated is not granted.
    pub(super) fn new(patient: Id, asked: &str) -> Self {
        let mut grant = Self { patient, names: Vec::new(), scopes: Vec::new() };
        for name in asked.split(' ') {
            let scope = Scope::read(name);
            if (scope.is_some() || CONTEXT.contains(&name)) && !grant.has(name) {
                grant.names.push(name.to_owned());
                grant.scopes.extend(scope);
            }
        }
        grant
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.names.iter().any(|it| it == name)
    }
}

/// In all methods, `letters` are some of `cruds`, and one of them is enough.
impl Access {
    pub(super) fn patient(&self) -> Option<&Id> {
        if let Self::App(grant) = self { Some(&grant.patient) } else { None }
    }

    /// Whether it covers at least some resources of a type.
    pub(super) fn covers_some(&self, kind: &str, letters: &str) -> bool {
        self.has_scope(kind, letters, |_| true)
    }

    /// Whether it covers every resource of a type, or with `*` of all types.
    pub(super) fn covers_all(&self, kind: &str, letters: &str) -> bool {
        self.has_scope(kind, letters, |_| false)
    }

    /// Whether it covers this resource.
    pub(super) fn covers(&self, resource: &Value, letters: &str) -> bool {
        self.has_scope(word(resource, "resourceType"), letters, |it| it.matches(resource))
    }

    /// Refuses unless it covers some resources of a type, or with `*` every resource.
    pub(super) fn needs(&self, kind: &str, letter: char) -> Answer<()> {
        self.has_scope(kind, &letter.to_string(), |_| kind != "*").then_some(()).ok_or_else(|| {
            refuse(403, format!("the app was not given the scope patient/{kind}.{letter}"))
        })
    }

    /// Refuses unless it covers this resource.
    pub(super) fn needs_for(&self, resource: &Value, letter: char) -> Answer<()> {
        self.needs(word(resource, "resourceType"), letter)?;
        self.covers(resource, &letter.to_string()).then_some(()).ok_or_else(|| {
            refuse(403, "the resource does not meet the condition of the app's scope")
        })
    }

    /// Removes from a chart what the token may neither read nor search. A resource's history goes with it.
    pub(super) fn restrict(&self, chart: &mut Chart) {
        if self.covers_all("*", "rs") {
            return;
        }
        let mut removed = BTreeSet::new();
        chart
            .items
            .retain(|name, it| self.covers(&it.value, "rs") || !removed.insert(name.clone()));
        chart.older.retain(|it| self.covers(&it.value, "rs") && !removed.contains(&it.name()));
        chart.registrations.retain(|it| self.covers(&it.value, "r"));
    }

    fn has_scope(&self, kind: &str, letters: &str, holds: impl Fn(&Criteria) -> bool) -> bool {
        let Self::App(grant) = self else { return true };
        grant.scopes.iter().any(|scope| {
            [kind, "*"].contains(&scope.kind.as_str())
                && scope.letters.contains(|it| letters.contains(it))
                && scope.condition.as_ref().is_none_or(&holds)
        })
    }
}

impl Scope {
    fn read(name: &str) -> Option<Self> {
        let own = name.strip_prefix("patient/").or_else(|| name.strip_prefix("user/"))?;
        let (own, query) = own.split_once('?').map_or((own, None), |(own, it)| (own, Some(it)));
        let (kind, letters) = own.split_once('.')?;
        let letters = match letters {
            "read" => "rs",
            "write" => "cud",
            "*" => "cruds",
            letters => letters,
        };
        let condition = match query {
            Some(query) => Some(Criteria::of_scope(kind, query)?),
            None => None,
        };
        let is_valid = !letters.is_empty() && letters.chars().all(|it| "cruds".contains(it));
        (is_valid && (kind == "*" || is_kind(kind))).then(|| Self {
            kind: kind.to_owned(),
            letters: letters.to_owned(),
            condition,
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn grant(asked: &str) -> Grant {
        Grant::new(Id::new("0".repeat(32)).unwrap(), asked)
    }

    #[test]
    fn a_scope_that_cannot_be_enforced_is_not_granted() {
        for name in [
            "patient/Observation.rs?colour=red",
            "patient/Observation.rs?",
            "patient/Observation.rs?category=",
            "patient/Observation.rs?_count=1",
            "patient/Observation.rs?code:in=http://example.org/set",
            "patient/Observation.rs?performer.name=a",
            "patient/*.rs?category=laboratory",
            "patient/Observation.",
            "patient/Observation.rx",
            "system/*.rs",
            "offline_access",
        ] {
            assert_eq!(grant(&format!("{name} openid")).names, ["openid"], "{name}");
        }
    }

    #[test]
    fn scopes_add_up_and_each_condition_binds_only_its_own_letters() {
        let access = Access::App(Rc::new(grant(
            "patient/Observation.rs?category=s|lab&status=final patient/Observation.c?category=s%7Cvital patient/*.r?_tag=open",
        )));
        let result = |category: &str, status: &str| json!({"resourceType": "Observation", "status": status, "category": [{"coding": [{"system": "s", "code": category}]}]});
        let letters = |it: Value| {
            String::from_iter(["c", "r", "s"].into_iter().filter(|l| access.covers(&it, l)))
        };
        assert_eq!(letters(result("lab", "final")), "rs");
        assert_eq!(letters(result("lab", "amended")), "");
        assert_eq!(letters(result("vital", "final")), "c");
        assert_eq!(
            letters(json!({"resourceType": "Flag", "meta": {"tag": [{"code": "open"}]}})),
            "r"
        );
        assert!(access.needs("Observation", 's').is_ok() && access.needs("*", 'r').is_err());
    }
}

//! What a token may do: all that the user may, or what an app was given of one patient (SMART's scopes, versions 1 and 2).

use carecord_health::ids::Id;

use super::answer::{Answer, refuse};

#[derive(Clone, Debug)]
pub(super) enum Access {
    User,
    App { patient: Id, scopes: Vec<String> },
}

impl Access {
    /// Of what an app asks for, that which is understood. A scope that has a condition is not.
    pub(super) fn of_app(patient: Id, asked: &str) -> Self {
        let is_known =
            |scope: &&str| matches!(*scope, "launch" | "launch/patient") || rights(scope).is_some();
        Self::App {
            patient,
            scopes: asked.split(' ').filter(is_known).map(str::to_owned).collect(),
        }
    }

    pub(super) fn patient(&self) -> Option<&Id> {
        if let Self::App { patient, .. } = self { Some(patient) } else { None }
    }

    /// `letter` is one of `cruds`.
    pub(super) fn may(&self, kind: &str, letter: char) -> bool {
        let Self::App { scopes, .. } = self else { return true };
        scopes
            .iter()
            .filter_map(|it| rights(it))
            .any(|(of, letters)| [kind, "*"].contains(&of) && letters.contains(letter))
    }

    pub(super) fn needs(&self, kind: &str, letter: char) -> Answer<()> {
        self.may(kind, letter).then_some(()).ok_or_else(|| {
            refuse(403, format!("the app was not given the scope patient/{kind}.{letter}"))
        })
    }
}

fn rights(scope: &str) -> Option<(&str, &str)> {
    let (kind, letters) =
        scope.strip_prefix("patient/").or_else(|| scope.strip_prefix("user/"))?.split_once('.')?;
    let letters = match letters {
        "read" => "rs",
        "write" => "cud",
        "*" => "cruds",
        letters => letters,
    };
    letters.chars().all(|it| "cruds".contains(it)).then_some((kind, letters))
}

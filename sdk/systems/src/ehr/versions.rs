//! Which of two versions of one resource is the newer.

use std::cmp::Ordering;

use carecord_sdk::fhir::date::moments;
use serde_json::Value;

use crate::resource::texts;

/// Statuses that a result or a document has before it is final.
const EARLY: [&str; 3] = ["registered", "partial", "preliminary"];
/// In the order in which they follow.
const LATE: [&str; 6] =
    ["final", "appended", "amended", "corrected", "cancelled", "entered-in-error"];

/// `Equal` if the two do not say.
pub(crate) fn compare(one: &Value, other: &Value) -> Ordering {
    let by = |key: &dyn Fn(&Value) -> Option<i64>| {
        key(one).zip(key(other)).map_or(Ordering::Equal, |(one, other)| one.cmp(&other))
    };
    // An export can stamp `lastUpdated` anew, so it does not make a preliminary result the newer one.
    by(&number)
        .then_with(|| reopens(one, other, false).cmp(&reopens(other, one, false)))
        .then_with(|| by(&|it| stage(it).map(|_| i64::from(!is_preliminary(it)))))
        .then_with(|| by(&|it| moment(&it["meta"]["lastUpdated"])))
        .then_with(|| by(&stage))
        .then_with(|| by(&|it| moment(&it["issued"])))
}

/// Whether `one` says that it was changed before `other`, as a lagging replica's copy does.
pub(crate) fn is_earlier(one: &Value, other: &Value) -> bool {
    let changed = |it: &Value| moment(&it["meta"]["lastUpdated"]);
    changed(one).zip(changed(other)).is_some_and(|(one, other)| one < other)
}

/// Whether a laboratory has made a final result preliminary again, as it does when a culture turns positive.
///
/// An export can stamp `lastUpdated` anew, so that counts only between two `passes`, which show the change itself.
pub(crate) fn reopens(new: &Value, settled: &Value, passes: bool) -> bool {
    let by = |key: &dyn Fn(&Value) -> Option<i64>| {
        key(new).zip(key(settled)).map(|(new, old)| new.cmp(&old))
    };
    let changed = by(&|it| moment(&it["meta"]["lastUpdated"])).filter(|_| passes);
    let orders = [by(&number), by(&|it| moment(&it["issued"])), changed];
    is_preliminary(new)
        && stage(settled).is_some()
        && !is_preliminary(settled)
        && orders.into_iter().flatten().find(|it| it.is_ne()) == Some(Ordering::Greater)
}

/// Whether anything in `one` says that it is older than `other`.
pub(crate) fn is_dated_earlier(one: &Value, other: &Value) -> bool {
    let is_less = |key: &dyn Fn(&Value) -> Option<i64>| {
        key(one).zip(key(other)).is_some_and(|(one, other)| one < other)
    };
    is_earlier(one, other) || is_less(&number) || is_less(&|it| moment(&it["issued"]))
}

fn number(resource: &Value) -> Option<i64> {
    resource["meta"]["versionId"].as_str()?.parse().ok()
}

/// Whether the server says that it has left out some of the resource's elements.
pub(crate) fn is_subset(resource: &Value) -> bool {
    ["meta.tag.code", "meta.security.code"]
        .iter()
        .any(|path| texts(resource, path).contains(&"SUBSETTED"))
}

/// An instant as seconds since 1970.
pub(super) fn moment(instant: &Value) -> Option<i64> {
    Some(moments(instant.as_str()?).ok()?.0)
}

pub(crate) fn is_preliminary(resource: &Value) -> bool {
    status(resource).is_some_and(|it| EARLY.contains(&it))
}

fn status(resource: &Value) -> Option<&str> {
    let status = resource["status"].as_str();
    resource["docStatus"].as_str().filter(|_| status != Some("entered-in-error")).or(status)
}

fn stage(resource: &Value) -> Option<i64> {
    let status = status(resource)?;
    (0..).zip(EARLY.iter().chain(&LATE)).find(|(_, it)| **it == status).map(|(stage, _)| stage)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_newer_version_wins_in_either_order() {
        let at = |status, time| json!({"status": status, "meta": {"lastUpdated": time}});
        let version = |status, id| json!({"status": status, "meta": {"versionId": id}});
        let issued = |status, time| json!({"status": status, "issued": time});
        for (older, newer) in [
            (json!({"status": "preliminary"}), json!({"status": "corrected"})),
            (json!({"status": "final"}), json!({"status": "entered-in-error"})),
            (json!({"docStatus": "final"}), json!({"docStatus": "amended"})),
            (version("corrected", "9"), version("final", "10")),
            (at("active", "2026-03-06T12:00:00+09:00"), at("stopped", "2026-03-06T05:00:00Z")),
            (
                issued("final", "2026-03-06T00:00:00Z"),
                issued("preliminary", "2026-03-07T00:00:00Z"),
            ),
            (at("preliminary", "2026-03-07T00:00:00Z"), at("final", "2026-03-06T00:00:00Z")),
        ] {
            assert!(compare(&older, &newer).is_lt() && compare(&newer, &older).is_gt(), "{newer}");
        }
        assert!(compare(&json!({"status": "active"}), &json!({"status": "stopped"})).is_eq());
    }
}

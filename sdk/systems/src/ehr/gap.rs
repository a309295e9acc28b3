//! What a source did not deliver. A gap is reported to the operator, and to everybody who reads the chart.

use serde_json::Value;

use super::LeftOut;
use super::versions::is_subset;
use crate::resource::word;

/// One thing that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Gap {
    pub(crate) extent: Extent,
    pub(crate) cause: Cause,
    /// The request and the reason, for the operator.
    pub(crate) detail: LeftOut,
}

/// What a gap affects.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Extent {
    /// Any resource. No absent resource counts as deleted.
    Anything,
    /// Any resource of this type. No absent one counts as deleted.
    Kind(String),
    /// One resource, as `Type/id`. It does not count as deleted.
    Resource(String),
    /// Resources of this type that were never seen, or of any type if there is none.
    Unseen(Option<String>),
}

/// Why something is missing, as far as the reader of a chart needs to know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// The server refused the request.
    Refused,
    /// The request failed, and is tried again soon.
    Failed,
    /// The server said that its answer is incomplete.
    Withheld,
    /// The server demands a category, and may have some that are not asked for.
    Narrowed,
    /// A file, a line or an entry cannot be read.
    Unreadable,
    /// A directory has something that may hold resources and is not read, or it has only a part of the data.
    Skipped,
    /// A resource does not say clearly which patient it is about.
    Unassigned,
    /// The patient is linked to another Patient who may be somebody else.
    Linked,
    /// Resources have disappeared in a way that looks like a lost permission.
    Vanished,
    /// An attachment was not fetched.
    Attachment,
    /// The request for an attachment failed, and is tried again soon.
    AttachmentFailed,
    /// A record could not be brought up to date.
    Outdated,
    /// The source has another version than the stored one, and nothing says which is the newer.
    NotTaken,
    /// The source no longer has the patient.
    Departed,
    /// The records were emptied.
    Withdrawn,
    /// A part of an HL7 v2 message or a C-CDA document did not become an entry. The chart has it as text.
    OnlyText,
    /// An HL7 v2 message that deletes, moves or joins data was not carried out.
    NotApplied,
    /// The chart's first copy is not finished.
    Arriving,
}

impl Gap {
    pub(crate) fn new(
        extent: Extent,
        cause: Cause,
        what: impl ToString,
        why: impl ToString,
    ) -> Self {
        Self { extent, cause, detail: LeftOut::new(what, why) }
    }

    /// A resource that the server answers with 404.
    pub(crate) fn vanished(name: &str) -> Self {
        let why = "the server no longer finds any that it had, which can mean a lost permission; \
            if they were deleted, run once with --accept-deletions";
        Self::new(Extent::Resource(name.to_owned()), Cause::Vanished, kind_of(name), why)
    }

    /// None unless the server says that it has left out some of the resource's elements.
    pub(crate) fn of_subset(resource: &Value) -> Option<Self> {
        let (kind, why) = (
            word(resource, "resourceType"),
            "some resources are tagged SUBSETTED, so they lack elements",
        );
        is_subset(resource).then(|| Self::new(Extent::unseen(kind), Cause::Withheld, kind, why))
    }

    /// A resource that does not say whose it is: the gap of its type, and its own.
    pub(super) fn unassigned(kind: &str, name: &str) -> [Self; 2] {
        let why = "some resources do not say clearly which patient they are about";
        [Extent::unseen(kind), Extent::Resource(name.to_owned())]
            .map(|extent| Self::new(extent, Cause::Unassigned, kind, why))
    }

    /// Whether the absence of this resource may be due to the gap.
    pub(crate) fn covers(&self, name: &str) -> bool {
        match &self.extent {
            Extent::Anything => true,
            Extent::Kind(kind) => kind == kind_of(name),
            Extent::Resource(own) => own == name,
            Extent::Unseen(_) => false,
        }
    }

    /// Whether any resource of this type, seen before or not, may be absent due to the gap.
    pub(crate) fn touches(&self, kind: &str) -> bool {
        match &self.extent {
            Extent::Anything | Extent::Unseen(None) => true,
            Extent::Kind(name) | Extent::Resource(name) | Extent::Unseen(Some(name)) => {
                kind_of(name) == kind
            }
        }
    }

    /// Whether it is a fault that somebody should repair or wait out, as opposed to a lasting refusal.
    pub(crate) fn is_fault(&self) -> bool {
        matches!(self.cause, Cause::Failed | Cause::AttachmentFailed)
            || (self.cause == Cause::Unreadable && !matches!(self.extent, Extent::Unseen(_)))
    }

    /// The one affected resource, if there is one.
    pub(crate) fn resource(&self) -> Option<&str> {
        match &self.extent {
            Extent::Resource(name) => Some(name),
            _ => None,
        }
    }

    /// The affected resource type, if it is known.
    pub(crate) fn kind(&self) -> Option<&str> {
        match &self.extent {
            Extent::Anything => None,
            Extent::Kind(kind) => Some(kind),
            Extent::Resource(name) => Some(kind_of(name)),
            Extent::Unseen(kind) => kind.as_deref(),
        }
    }
}

impl Extent {
    /// Any resource of a type, or any at all if the type is unknown.
    pub(super) fn of(kind: Option<&str>) -> Self {
        kind.map_or(Self::Anything, |it| Self::Kind(it.to_owned()))
    }

    pub(crate) fn unseen(kind: &str) -> Self {
        Self::Unseen(Some(kind.to_owned()))
    }
}

/// The resource type with which a resource's name begins.
pub(crate) fn kind_of(name: &str) -> &str {
    name.split(['/', ' ']).next().unwrap_or(name)
}

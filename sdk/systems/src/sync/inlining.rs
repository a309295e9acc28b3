//! Puts the content behind an attachment's URL into the attachment, so that a note can be read without the EHR.

use std::collections::BTreeMap;

use serde_json::Value;

use super::copy::{Attached, LastCopy};
use super::resources::Resources;
use crate::ehr::{Absences, Cause, Content, Extent, Fetcher, Gap, Unfetched, kind_of};
use crate::resource::{text, word};

/// The largest attachment that is taken, before base64.
const ATTACHMENT_BYTES_MAX: usize = 16 << 20;
/// Attachments may fill a record up to this size, in base64. The FHIR API opens no record above 32 MiB.
const RECORD_BYTES_MAX: usize = 28 << 20;
/// Of all fetched attachments of one chart, in base64.
const CHART_BYTES_MAX: usize = 96 << 20;
/// Most attachments that are fetched for one chart.
const ATTACHMENTS_MAX: usize = 10_000;

/// Finds the attachments of one chart.
pub(super) struct Inliner<'a> {
    pub(super) fetcher: Option<Fetcher<'a>>,
    pub(super) absences: &'a Absences<'a>,
    pub(super) copy: &'a LastCopy,
    /// The chart's own Binary resources, by the URLs of the attachments that name them.
    pub(super) binaries: BTreeMap<String, Content>,
    /// The time now, and from when on an attachment of the copy is not fetched again. Seconds since 1970.
    pub(super) times: (i64, i64),
    /// What was inlined, for the next copy.
    pub(super) attached: BTreeMap<String, Attached>,
    pub(super) gaps: Vec<Gap>,
    pub(super) bytes: usize,
}

/// Takes the Binary resources that attachments name out of a chart, because their content goes into those attachments.
pub(super) fn take_binaries(resources: &mut Resources) -> BTreeMap<String, Content> {
    let named = resources.all.values().flat_map(|(_, value)| unfilled(value));
    let binary = |(_, attachment): (String, &Value)| {
        let (url, name) = (word(attachment, "url"), resources.resolve(word(attachment, "url"))?);
        Some((url.to_owned(), name.to_owned(), Content::of_binary(&resources.all[name].1)?))
    };
    let found = Vec::from_iter(named.filter_map(binary));
    found.iter().for_each(|(_, name, _)| resources.remove(name));
    found.into_iter().map(|(url, _, content)| (url, content)).collect()
}

impl Inliner<'_> {
    /// The resource with its attachments filled in, if there is any to fill in. `record_bytes` is the size of its record so far.
    pub(super) async fn inlined(
        &mut self,
        (name, source, value): (&str, &str, &Value),
        record_bytes: &mut usize,
    ) -> Option<String> {
        let mut filled: Option<String> = None;
        let is_unchanged = self.copy.resources.get(name).is_some_and(|it| it.text == source);
        for (pointer, attachment) in unfilled(value) {
            let key = format!("{name} {}", word(attachment, "url"));
            let kept = self.copy.attachments.get(&key);
            let found = match self
                .find(attachment, kept.filter(|_| is_unchanged), *record_bytes)
                .await
            {
                Ok(found) => Some(found),
                Err(unfetched) => {
                    self.note(name, &unfetched);
                    kept.filter(|it| self.check_size(it.content.data.len(), *record_bytes).is_ok())
                        .cloned()
                }
            };
            let Some(found) = found else { continue };
            let Content { content_type, data } = &found.content;
            // The attachment's own type stays if it says more, such as the character set.
            let is_news = |it: &&String| !word(attachment, "contentType").starts_with(it.as_str());
            let content_type =
                content_type.iter().filter(is_news).map(|it| ("contentType", it.as_str().into()));
            let fields = Vec::from_iter(content_type.chain([("data", data.as_str().into())]));
            let path = Vec::from_iter(pointer.split('/').skip(1));
            let fill = |it: &str| Some(text::with_fields(it, &fields));
            filled =
                text::with_change(filled.as_deref().unwrap_or(source), &path, &fill).or(filled);
            (self.bytes, *record_bytes) = (self.bytes + data.len(), *record_bytes + data.len());
            self.attached.insert(key, found);
        }
        filled
    }

    async fn find(
        &mut self,
        attachment: &Value,
        kept: Option<&Attached>,
        record_bytes: usize,
    ) -> Result<Attached, Unfetched> {
        let (url, (now, fresh_from)) = (word(attachment, "url"), self.times);
        let announced = attachment["size"].as_u64().and_then(|it| usize::try_from(it).ok());
        self.check_size(announced.unwrap_or(1).div_ceil(3).saturating_mul(4), record_bytes)?;
        let unplaced = || Content::of_binary(&self.absences.binary(url)?.parse().ok()?);
        let at_hand = self.binaries.get(url).cloned().or_else(unplaced);
        let found = match (at_hand, kept.filter(|it| it.at >= fresh_from), &mut self.fetcher) {
            (Some(content), ..) => Attached { content, at: 0 },
            (_, Some(kept), _) => kept.clone(),
            (_, _, Some(fetcher)) => {
                Attached { content: fetcher.fetch(attachment).await?, at: now }
            }
            _ => return Err(Unfetched::lasting("its content is not among the files")),
        };
        self.check_size(found.content.data.len(), record_bytes).map(|()| found)
    }

    /// `bytes` is the size in base64.
    fn check_size(&self, bytes: usize, record_bytes: usize) -> Result<(), Unfetched> {
        let why = if bytes > ATTACHMENT_BYTES_MAX.div_ceil(3) * 4 {
            format!("it is larger than {} MiB", ATTACHMENT_BYTES_MAX >> 20)
        } else if record_bytes + bytes > RECORD_BYTES_MAX {
            format!("its record would be larger than {} MiB", RECORD_BYTES_MAX >> 20)
        } else if self.bytes + bytes > CHART_BYTES_MAX {
            format!("the chart's attachments would be larger than {} MiB", CHART_BYTES_MAX >> 20)
        } else if self.attached.len() >= ATTACHMENTS_MAX {
            format!("the chart has more than {ATTACHMENTS_MAX} attachments")
        } else {
            return Ok(());
        };
        Err(Unfetched::lasting(why))
    }

    fn note(&mut self, name: &str, Unfetched { reason, is_passing }: &Unfetched) {
        let cause = if *is_passing { Cause::AttachmentFailed } else { Cause::Attachment };
        let what = format!("an attachment of {name}");
        self.gaps.push(Gap::new(Extent::unseen(kind_of(name)), cause, what, reason));
    }
}

/// The attachments that have a URL and no data, each with its JSON pointer.
fn unfilled(resource: &Value) -> Vec<(String, &Value)> {
    let (field, inner) = match word(resource, "resourceType") {
        "DocumentReference" => ("content", "/attachment"),
        "DiagnosticReport" => ("presentedForm", ""),
        "Media" => ("content", ""),
        _ => return Vec::new(),
    };
    let pointers = match resource[field].as_array() {
        Some(items) => Vec::from_iter((0..items.len()).map(|at| format!("/{field}/{at}{inner}"))),
        None => vec![format!("/{field}{inner}")],
    };
    let is_unfilled = |it: &&Value| {
        let url = word(it, "url");
        word(it, "data").is_empty()
            && !url.is_empty()
            && !url.starts_with('#')
            && !url.starts_with("data:")
    };
    let found =
        |pointer: String| resource.pointer(&pointer).filter(is_unfilled).map(|it| (pointer, it));
    pointers.into_iter().filter_map(found).collect()
}

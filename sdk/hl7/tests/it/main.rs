//! What messages and documents become.

mod documents;
mod feeds;
mod files;
mod vendors;

use carecord_hl7::ccda::Replacements;
use carecord_hl7::{Chart, Original, Settings};
use serde_json::Value;

/// The charts of some files.
fn charts(files: &[impl AsRef<[u8]>], settings: &Settings) -> Vec<Chart> {
    let read = |file: &[u8]| carecord_hl7::read(file, settings).expect("the file is readable");
    let originals = Vec::from_iter(files.iter().flat_map(|file| read(file.as_ref())));
    let mut replacements = Replacements::default();
    for original in &originals {
        if let Original::Document(document) = original {
            replacements.add(document);
        }
    }
    carecord_hl7::fold(&originals, &replacements, settings)
}

fn chart(files: &[impl AsRef<[u8]>]) -> Chart {
    let mut all = charts(files, &Settings::default());
    assert_eq!(all.len(), 1);
    all.remove(0)
}

/// For each resource of a type, the values at some JSON pointers. The lines are sorted.
fn lines(chart: &Chart, kind: &str, pointers: &[&str]) -> Vec<String> {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let line = |resource: &Value| {
        Vec::from_iter(pointers.iter().filter_map(|pointer| resource.pointer(pointer)).map(text))
            .join(" ")
    };
    let mut all = Vec::from_iter(
        chart.resources.iter().filter(|resource| resource["resourceType"] == kind).map(line),
    );
    all.sort();
    all
}

fn gaps(chart: &Chart) -> Vec<&str> {
    chart.gaps.iter().map(|gap| gap.kind.unwrap_or("*")).collect()
}

/// Every order of some things.
fn orders<T: Clone>(things: &[T]) -> Vec<Vec<T>> {
    let Some((last, rest)) = things.split_last() else { return vec![Vec::new()] };
    let mut all = Vec::new();
    for order in orders(rest) {
        all.extend(
            (0..=order.len())
                .map(|at| [&order[..at], std::slice::from_ref(last), &order[at..]].concat()),
        );
    }
    all
}

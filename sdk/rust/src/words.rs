//! Compares labels that people and programs spell in many ways, such as `Self-Pay` and `SELF_PAY`.

/// The runs of letters and digits, in lower case.
pub(crate) fn words(text: &str) -> Vec<String> {
    let runs = text.split(|it: char| !it.is_alphanumeric());
    runs.filter(|it| !it.is_empty()).map(str::to_lowercase).collect()
}

/// Whether the text, without case and punctuation, is in a space-separated list.
pub(crate) fn is_one_of(text: &str, list: &str) -> bool {
    let text = words(text).concat();
    list.split_whitespace().any(|it| it == text)
}

/// Whether the text, without case and punctuation, contains an entry of a space-separated list.
pub(crate) fn mentions(text: &str, list: &str) -> bool {
    let text = words(text).concat();
    list.split_whitespace().any(|it| text.contains(it))
}

//! Meaning that a narrative carries in attributes: ticked boxes, field values, and hidden or struck-out text.
//! It would be lost when the narrative is sanitised or reduced to plain text.

use std::collections::BTreeMap;

use carecord_sdk::fhir::markup::{self, Token};

/// What is written before and after each text inside an element.
type Marks = (&'static str, &'static str);
type Attributes<'a> = BTreeMap<String, &'a str>;

/// The same markup with that meaning written out. The result is not sanitised.
pub(crate) fn spelt_out(narrative: &str) -> String {
    let mut written = String::new();
    let tokens = markup::tokens(narrative);
    let ends = ends(&tokens);
    let (mut around, mut until) = (("", ""), 0);
    for (at, token) in tokens.into_iter().enumerate() {
        let (before, after) = if at < until { around } else { ("", "") };
        match token {
            Token::Text(text) if text.trim().is_empty() => written.push_str(text),
            Token::Text(text) => written.extend([before, text, after]),
            Token::Literal(text) => written.extend([before, "<![CDATA[", text, "]]>", after]),
            Token::End(name) => written.extend(["</", name, ">"]),
            Token::Start { name, attributes, is_empty } => {
                written.extend(["<", name, attributes, if is_empty { "/>" } else { ">" }]);
                let (name, attributes) = (name.to_ascii_lowercase(), parsed(attributes));
                if let Some(state) = state(&name, &attributes) {
                    written.extend([before, "[", state, "] ", after]);
                }
                if let Some(own) = marks(&name, &attributes).filter(|_| at >= until) {
                    (around, until) = (own, ends[at]);
                }
            }
            _ => {}
        }
    }
    written
}

/// For each start tag, the position of its end tag. 0 if there is none.
fn ends(tokens: &[Token<'_>]) -> Vec<usize> {
    let (mut ends, mut open) = (vec![0; tokens.len()], BTreeMap::<&str, Vec<usize>>::new());
    for (at, token) in tokens.iter().enumerate() {
        match *token {
            Token::Start { name, is_empty: false, .. } => open.entry(name).or_default().push(at),
            Token::End(name) => {
                if let Some(start) = open.get_mut(name).and_then(Vec::pop) {
                    ends[start] = at;
                }
            }
            _ => {}
        }
    }
    ends
}

fn marks(name: &str, attributes: &Attributes<'_>) -> Option<Marks> {
    let style = attributes.get("style").unwrap_or(&"").to_ascii_lowercase();
    let style = style.replace(char::is_whitespace, "");
    let is_hidden = ["display:none", "visibility:hidden"].iter().any(|it| style.contains(it));
    if is_hidden || attributes.contains_key("hidden") {
        return Some((" [hidden: ", "] "));
    }
    let is_struck = style.contains("line-through") && !matches!(name, "del" | "s" | "strike");
    is_struck.then_some(("<s>", "</s>"))
}

/// What a form field shows.
fn state<'a>(name: &str, attributes: &Attributes<'a>) -> Option<&'a str> {
    let tick = |flag: &str| Some(if attributes.contains_key(flag) { "x" } else { " " });
    match (name, attributes.get("type").unwrap_or(&"").to_ascii_lowercase().as_str()) {
        ("option", _) => tick("selected"),
        ("input", "checkbox" | "radio") => tick("checked"),
        ("input", "hidden" | "password") => None,
        ("input", _) => attributes.get("value").copied(),
        _ => None,
    }
}

/// Values may be quoted, bare or absent.
fn parsed(attributes: &str) -> Attributes<'_> {
    let (mut all, mut rest) = (Attributes::new(), attributes.trim_start());
    while !rest.is_empty() {
        let end = rest.find(|it: char| it == '=' || it.is_whitespace()).unwrap_or(rest.len());
        let (name, after) = rest.split_at(end);
        let (value, after) = after.trim_start().strip_prefix('=').map_or(("", after), split_value);
        all.entry(name.to_ascii_lowercase()).or_insert(value);
        rest = after.trim_start();
    }
    all
}

fn split_value(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    let parts = match text.chars().next() {
        Some(quote @ ('"' | '\'')) => text[1..].split_once(quote),
        _ => text.split_once(char::is_whitespace),
    };
    parts.unwrap_or((text, ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meaning_in_attributes_reaches_the_text() {
        for (inner, expected) in [
            ("<b style='DISPLAY: none'><b>1</b>2</b>5 mg", "[hidden: 1] [hidden: 2] 5 mg"),
            ("<b style='text-decoration:line-through'>1</b>5 mg", "[struck out: 1] 5 mg"),
            ("<input type=checkbox checked>Egg<input type='radio'/>Nut", "[x] Egg\n[ ] Nut"),
            ("<input value = '5 mg'/><option>1<option selected>2", "[5 mg]\n[ ] 1\n[x] 2"),
            ("<br hidden><b title='is hidden' = é>K < 3</b>", "K < 3"),
        ] {
            assert_eq!(markup::text(&spelt_out(&format!("<div>{inner}</div>"))), expected);
        }
    }
}

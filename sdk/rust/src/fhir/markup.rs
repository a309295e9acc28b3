//! HTML and XML as hospitals write them: a tolerant tokenizer, and the text that a reader sees.

mod entities;

use crate::fhir::tables::{CODE_ELEMENTS, INLINE, READ_ATTRIBUTES};

/// A piece of markup. Comments, declarations and the content of scripts and style sheets are left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Token<'a> {
    /// Text, with its character references still encoded.
    Text(&'a str),
    /// The content of a CDATA section.
    Literal(&'a str),
    /// A start tag.
    Start {
        /// The element's name, without a namespace prefix.
        name: &'a str,
        /// The attributes as they are written.
        attributes: &'a str,
        /// Whether the tag ends in `/>`.
        is_empty: bool,
    },
    /// An end tag, with the element's name.
    End(&'a str),
}

/// Splits markup into tokens. A `<` that starts no tag is text.
pub fn tokens(markup: &str) -> Vec<Token<'_>> {
    let (mut tokens, mut rest) = (Vec::new(), markup);
    while let Some(begin) = rest.find('<') {
        tokens.extend((begin > 0).then(|| Token::Text(&rest[..begin])));
        let (token, after) = token(&rest[begin..]);
        tokens.extend(token);
        rest = after;
    }
    tokens.extend((!rest.is_empty()).then_some(Token::Text(rest)));
    tokens
}

/// The text that a reader sees, with one line for each block. Words and numbers of different blocks or cells never join.
pub fn text(markup: &str) -> String {
    let (mut text, mut is_html) = (String::new(), false);
    for token in tokens(markup) {
        match token {
            Token::Text(part) => text.push_str(&entities::decoded(part)),
            Token::Literal(part) => text.push_str(part),
            Token::Start { name, attributes, .. } => {
                is_html |= ["html", "div"].iter().any(|it| name.eq_ignore_ascii_case(it));
                text.push_str(separator(name, true));
                let read = READ_ATTRIBUTES.iter().filter(|it| **it != "value" || !is_html);
                for value in read.filter_map(|it| attribute(attributes, it)) {
                    text.extend([" ", &entities::decoded(value), " "]);
                }
            }
            Token::End(name) => text.push_str(separator(name, false)),
        }
    }
    let lines = text.lines().map(|line| Vec::from_iter(line.split_whitespace()).join(" "));
    Vec::from_iter(lines.filter(|line| !line.is_empty())).join("\n")
}

fn separator(name: &str, is_start: bool) -> &'static str {
    match (name.to_ascii_lowercase().as_str(), is_start) {
        ("sup", true) => "^",
        ("sup", false) => "",
        ("del" | "s" | "strike", true) => " [struck out: ",
        ("del" | "s" | "strike", false) => "] ",
        ("img", true) => " [image] ",
        ("td" | "th" | "img", _) => " ",
        (name, _) if INLINE.split(' ').any(|it| it == name) => "",
        _ => "\n",
    }
}

/// The token at the start of `markup`, which begins with `<`, and what follows it.
fn token(markup: &str) -> (Option<Token<'_>>, &str) {
    if let Some(inner) = markup.strip_prefix("<![CDATA[") {
        let (literal, rest) = inner.split_once("]]>").unwrap_or((inner, ""));
        return (Some(Token::Literal(literal)), rest);
    }
    if let Some(inner) = markup.strip_prefix("<!--") {
        return (None, inner.split_once("-->").map_or("", |(_, rest)| rest));
    }
    if markup.starts_with("<!") || markup.starts_with("<?") {
        return (None, markup.split_once('>').map_or("", |(_, rest)| rest));
    }
    let is_end = markup.starts_with("</");
    let inner = &markup[1 + usize::from(is_end)..];
    let end = inner.starts_with(|it: char| it.is_ascii_alphabetic()).then(|| tag_end(inner));
    let Some(end) = end.flatten() else { return (Some(Token::Literal("<")), &markup[1..]) };
    let (tag, rest) = (&inner[..end], &inner[end + 1..]);
    let name_end = tag.find(|it: char| it.is_whitespace() || it == '/').unwrap_or(tag.len());
    let (name, attributes) = tag.split_at(name_end);
    let (name, is_empty) = (name.rsplit(':').next().unwrap_or(name), tag.ends_with('/'));
    match CODE_ELEMENTS.iter().find(|it| name.eq_ignore_ascii_case(it)) {
        Some(code) if !is_end && !is_empty => (None, after_code(code, rest)),
        Some(_) => (None, rest),
        None if is_end => (Some(Token::End(name)), rest),
        None => {
            let attributes = attributes.strip_suffix('/').unwrap_or(attributes);
            (Some(Token::Start { name, attributes, is_empty }), rest)
        }
    }
}

/// The position of the `>` that ends a tag. A tag cannot contain `<`, which also keeps the cost linear.
fn tag_end(tag: &str) -> Option<usize> {
    let (mut quote, mut previous) = (None, b' ');
    for (at, byte) in tag.bytes().enumerate() {
        match (byte, quote) {
            (b'<', _) => return None,
            (b'>', None) => return Some(at),
            (b'"' | b'\'', None) if previous == b'=' => quote = Some(byte),
            _ if quote == Some(byte) => quote = None,
            _ => {}
        }
        if !byte.is_ascii_whitespace() {
            previous = byte;
        }
    }
    None
}

/// What follows the content of a script or a style sheet, from its end tag on.
fn after_code<'a>(name: &str, markup: &'a str) -> &'a str {
    let is_its_end = |at: &usize| {
        let own = markup[at + 2..].split(['>', '<', ' ']).next().unwrap_or_default();
        own.rsplit(':').next().is_some_and(|it| it.trim().eq_ignore_ascii_case(name))
    };
    markup.match_indices("</").map(|(at, _)| at).find(is_its_end).map_or("", |at| &markup[at..])
}

/// The value of a quoted attribute.
fn attribute<'a>(attributes: &'a str, name: &str) -> Option<&'a str> {
    let mut rest = attributes;
    while let Some((before, after)) = rest.split_once('=') {
        rest = after.trim_start();
        let Some(quote) = rest.chars().next().filter(|it| matches!(it, '"' | '\'')) else {
            continue;
        };
        let value;
        (value, rest) = rest[1..].split_once(quote)?;
        if before.split_whitespace().next_back() == Some(name) {
            return Some(value);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blocks_separate_words_and_inline_elements_do_not() {
        for (markup, expected) in [
            ("Take 2<br/>5 mg <b>tab</b>lets", "Take 2\n5 mg tablets"),
            ("<tr><td>2</td><td>5</td></tr><tr><td>7</td></tr>", "2 5\n7"),
            ("4 x 10<sup>9</sup>/L, HbA<sub>1c</sub>", "4 x 10^9/L, HbA1c"),
            ("<del>10 mg</del>5 mg", "[struck out: 10 mg] 5 mg"),
            ("K < 3.5 and Na <b>140</b> <x", "K < 3.5 and Na 140 <x"),
            ("<style>p{}</style><script>a<b</script ><!-- c -->d<script/>e", "de"),
            (
                "<p title='a>b'>M&uuml;ller&nbsp;&#8805;&#x35; &amp;lt; R&D</p>",
                "Müller ≥5 &lt; R&D",
            ),
            ("<?xml version='1.0'?><x:text><![CDATA[a<b]]></x:text>", "a<b"),
            ("<code code='1' displayName=\"Gout\"/><value value='7'/>", "Gout\n7"),
            ("<div><li value='3'>a<img alt='rash'></div>", "a [image] rash"),
        ] {
            assert_eq!(text(markup), expected, "{markup}");
        }
    }
}

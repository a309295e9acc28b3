//! A section's text, as XHTML and as plain text.

use quick_xml::escape::escape;

use super::xml::{Element, Node};

/// A FHIR narrative. Only known elements are written, and no link, style or script.
pub(super) fn xhtml(text: &Element) -> String {
    let mut inner = String::new();
    write_nodes(text, &mut inner);
    division(&inner)
}

pub(super) fn division(inner: &str) -> String {
    format!(r#"<div xmlns="http://www.w3.org/1999/xhtml">{}</div>"#, inner.trim())
}

/// On one line, without what is marked as deleted.
pub(super) fn plain(element: &Element) -> String {
    let mut text = String::new();
    write_plain(element, &mut text);
    one_line(&text)
}

pub(super) fn one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn write_plain(element: &Element, text: &mut String) {
    if is_struck(element) {
        return;
    }
    let (before, after) = match element.name.as_str() {
        "content" | "sub" | "linkHtml" => ("", ""),
        "sup" => ("^", ""),
        _ => (" ", " "),
    };
    text.push_str(before);
    for node in &element.nodes {
        match node {
            Node::Text(part) => text.push_str(part),
            Node::Element(child) => write_plain(child, text),
        }
    }
    text.push_str(after);
}

fn write_nodes(parent: &Element, xhtml: &mut String) {
    for node in &parent.nodes {
        match node {
            Node::Text(text) => xhtml.push_str(&escape(text.as_str())),
            Node::Element(element) => write_element(element, parent, xhtml),
        }
    }
}

fn write_element(element: &Element, parent: &Element, xhtml: &mut String) {
    let tag = match element.name.as_str() {
        "br" => return xhtml.push_str("<br/>"),
        "col" | "colgroup" => return,
        "content" if is_struck(element) => "del",
        "content" if element.get("styleCode").contains("Bold") => "b",
        "content" | "linkHtml" => "span",
        "list" if element.get("listType") == "ordered" => "ol",
        "list" => "ul",
        "item" => "li",
        "caption" if parent.name == "list" => "li",
        "caption" if parent.name == "table" => "caption",
        name @ ("table" | "thead" | "tbody" | "tfoot" | "tr" | "th" | "td" | "sub" | "sup") => name,
        "paragraph" => "p",
        _ => "div",
    };
    xhtml.extend(["<", tag]);
    for name in ["colspan", "rowspan"] {
        if let Ok(span) = element.get(name).parse::<u8>() {
            xhtml.push_str(&format!(r#" {name}="{span}""#));
        }
    }
    xhtml.push('>');
    if element.name == "renderMultiMedia" {
        xhtml.push_str("[image in the original] ");
    }
    let strikes_inside = is_struck(element) && tag != "del";
    if strikes_inside && matches!(tag, "td" | "li" | "p") {
        xhtml.push_str("<del>");
        write_nodes(element, xhtml);
        xhtml.push_str("</del>");
    } else {
        write_nodes(element, xhtml);
    }
    xhtml.extend(["</", tag, ">"]);
}

fn is_struck(element: &Element) -> bool {
    element.get("revised") == "delete" || element.get("styleCode").to_lowercase().contains("strike")
}

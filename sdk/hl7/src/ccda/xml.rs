//! XML as a tree. DTDs and entities other than XML's own are refused, so nothing is expanded or fetched.

use std::collections::BTreeSet;

use encoding_rs::Encoding;
use quick_xml::escape::resolve_xml_entity;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};

use crate::Fault;

const NAMESPACE: &str = "urn:hl7-org:v3";
/// The deepest nesting of elements.
const DEPTH_MAX: usize = 100;
/// Most elements in one document.
const ELEMENTS_MAX: usize = 500_000;

/// What an absent element reads as.
pub(super) static ABSENT: Element =
    Element { name: String::new(), attributes: Vec::new(), nodes: Vec::new() };

/// Names of attributes have no prefix. Those of elements keep any prefix but CDA's own, such as `sdtc:`.
pub(super) struct Element {
    pub(super) name: String,
    attributes: Vec<(String, String)>,
    pub(super) nodes: Vec<Node>,
}

pub(super) enum Node {
    Element(Element),
    Text(String),
}

/// The local name of the first element, or the name in a DTD.
pub(super) fn root_name(head: &str) -> Option<String> {
    let mut reader = Reader::from_str(head.trim_start());
    loop {
        match reader.read_event().ok()? {
            Event::Start(start) | Event::Empty(start) => {
                return Some(local(start.name().0).to_owned());
            }
            Event::DocType(dtd) => {
                return dtd.split([' ', '[', '\n']).next().map(|name| local(name).to_owned());
            }
            Event::Decl(_) | Event::PI(_) | Event::Comment(_) => {}
            Event::Text(text) if text.trim().is_empty() => {}
            _ => return None,
        }
    }
}

pub(super) fn declared_encoding(head: &str) -> Option<&'static Encoding> {
    let Event::Decl(declaration) = Reader::from_str(head.trim_start()).read_event().ok()? else {
        return None;
    };
    Encoding::for_label_no_replacement(declaration.encoding()?.ok()?.as_bytes())
}

pub(super) fn parse(text: &str) -> Result<Element, Fault> {
    let mut reader = Reader::from_str(text);
    let mut open = Vec::<Element>::new();
    let mut prefixes = BTreeSet::new();
    let mut elements = 0;
    loop {
        let position = usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX);
        let fault = |cause: &str| {
            let line = 1 + text.bytes().take(position).filter(|byte| *byte == b'\n').count();
            Fault::new(format!("{cause}, in line {line}"))
        };
        let event = reader.read_event().map_err(|_| fault("is not well-formed XML"))?;
        if let Event::Start(start) | Event::Empty(start) = &event {
            if open.is_empty() {
                prefixes
                    .extend(start.name().0.rsplit_once(':').map(|(prefix, _)| prefix.to_owned()));
            }
            elements += 1;
            if elements > ELEMENTS_MAX || open.len() >= DEPTH_MAX {
                return Err(fault(&format!(
                    "has more than {ELEMENTS_MAX} elements or {DEPTH_MAX} levels of them"
                )));
            }
            open.push(
                Element::new(start, &mut prefixes)
                    .ok_or_else(|| fault("has a malformed attribute"))?,
            );
        }
        let node = match event {
            Event::End(_) | Event::Empty(_) => {
                let element = open.pop().ok_or_else(|| fault("is not well-formed XML"))?;
                if open.is_empty() {
                    return check_end(&mut reader).map(|()| element);
                }
                Node::Element(element)
            }
            Event::Text(part) => Node::Text(part.to_string()),
            Event::CData(part) => Node::Text(part.to_string()),
            Event::GeneralRef(name) => {
                let character = name.resolve_char_ref().ok().flatten().map(String::from);
                let known = character.or_else(|| resolve_xml_entity(&name).map(str::to_owned));
                Node::Text(known.ok_or_else(|| fault("has an entity that XML does not define"))?)
            }
            Event::DocType(_) => return Err(fault("has a DTD, which is not allowed")),
            Event::Eof => {
                return Err(Fault::new(
                    "ends before its last element is closed, so it may be truncated",
                ));
            }
            _ => continue,
        };
        if let Some(parent) = open.last_mut() {
            parent.nodes.push(node);
        }
    }
}

/// A second document in the same file must not be lost in silence.
fn check_end(reader: &mut Reader<&[u8]>) -> Result<(), Fault> {
    loop {
        match reader.read_event() {
            Ok(Event::Eof) => return Ok(()),
            Ok(Event::Text(_) | Event::Comment(_) | Event::PI(_)) => {}
            _ => {
                return Err(Fault::new(
                    "has more XML after its document; put each document into a file of its own",
                ));
            }
        }
    }
}

fn local(name: &str) -> &str {
    name.rsplit(':').next().unwrap_or(name)
}

impl Element {
    /// `prefixes` has those that stand for CDA's own namespace, and gets those that this element declares.
    fn new(start: &BytesStart<'_>, prefixes: &mut BTreeSet<String>) -> Option<Self> {
        let mut attributes = Vec::new();
        for attribute in start.attributes() {
            let attribute = attribute.ok()?;
            let value = attribute.normalized_value(XmlVersion::Explicit1_0).ok()?;
            if let Some(prefix) =
                attribute.key.0.strip_prefix("xmlns:").filter(|_| value == NAMESPACE)
            {
                prefixes.insert(prefix.to_owned());
            }
            attributes.push((local(attribute.key.0).to_owned(), value.trim().to_owned()));
        }
        let name = start.name().0;
        let own = name.rsplit_once(':').filter(|(prefix, _)| prefixes.contains(*prefix));
        Some(Self {
            name: own.map_or(name, |(_, name)| name).to_owned(),
            attributes,
            nodes: Vec::new(),
        })
    }

    pub(super) fn exists(&self) -> bool {
        !self.name.is_empty()
    }

    /// An attribute. Empty if it is absent.
    pub(super) fn get(&self, name: &str) -> &str {
        self.attributes.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
    }

    /// An attribute of an element that has no `nullFlavor`.
    pub(super) fn known(&self, name: &str) -> &str {
        if self.is_null() { "" } else { self.get(name) }
    }

    pub(super) fn is_null(&self) -> bool {
        !self.get("nullFlavor").is_empty()
    }

    pub(super) fn is_negated(&self) -> bool {
        ["negationInd", "valueNegationInd"]
            .iter()
            .any(|name| self.get(name).eq_ignore_ascii_case("true") || self.get(name) == "1")
    }

    /// Its `xsi:type`.
    pub(super) fn data_type(&self) -> &str {
        local(self.get("type"))
    }

    pub(super) fn children(&self) -> impl Iterator<Item = &Self> {
        self.nodes.iter().filter_map(|node| match node {
            Node::Element(element) => Some(element),
            Node::Text(_) => None,
        })
    }

    pub(super) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Self> {
        self.children().filter(move |child| child.name == name)
    }

    /// The first element at a path such as `a/b`, or one that does not exist.
    pub(super) fn at(&self, path: &str) -> &Self {
        let mut found = self;
        for name in path.split('/') {
            found = found.children().find(|child| child.name == name).unwrap_or(&ABSENT);
        }
        found
    }

    /// The statements of one kind in its `entryRelationship` elements, each with that element.
    pub(super) fn related<'a>(
        &'a self,
        kind: &'a str,
    ) -> impl Iterator<Item = (&'a Self, &'a Self)> {
        self.all("entryRelationship")
            .map(move |link| (link, link.at(kind)))
            .filter(|(_, target)| target.exists())
    }

    pub(super) fn has_template(&self, root: &str) -> bool {
        self.all("templateId").any(|template| template.get("root") == root)
    }

    /// Whether it or any element in it has this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.name == name || self.children().any(|child| child.has(name))
    }

    /// Its own text, without that of its children.
    pub(super) fn own_text(&self) -> String {
        let mut text = String::new();
        for node in &self.nodes {
            match node {
                Node::Text(part) => text.push_str(part),
                Node::Element(_) => text.push(' '),
            }
        }
        text
    }
}

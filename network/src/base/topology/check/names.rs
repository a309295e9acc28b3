//! Nodes of different organisations that have the same short name.

use carecord_ca::layout::{full_node_name, short_node_name};
use toml::Spanned;

use super::{Checker, find};
use crate::base::topology::{Node, Organisation, raw};

/// The node's name as it is written, or its full name if another node has the same short name.
pub(super) fn of_node(
    node: &raw::Node,
    all: &[Spanned<raw::Node>],
    organisations: &[Organisation],
) -> String {
    let domain = |it: &raw::Node| {
        find(organisations, it.organisation.get_ref()).map_or("", |own| own.domain.as_str())
    };
    let name = node.name.get_ref();
    let is_namesake = |other: &raw::Node| {
        let other_name = other.name.get_ref();
        (other_name, domain(other)) != (name, domain(node))
            && short_node_name(other_name, domain(other)) == short_node_name(name, domain(node))
    };
    match all.iter().map(Spanned::get_ref).any(is_namesake) {
        true => full_node_name(name, domain(node)),
        false => name.clone(),
    }
}

impl Checker<'_> {
    /// Adds the choices to the last problem, if `name` is a short name.
    pub(super) fn suggest_full_names(&mut self, name: &str, nodes: &[Node]) {
        let prefix = format!("{name}.");
        let names = nodes.iter().map(|node| node.name.as_str());
        let choices = Vec::from_iter(names.filter(|it| it.starts_with(&prefix)));
        if !choices.is_empty() {
            self.hint(&format!("use one of {}", choices.join(", ")));
        }
    }
}

//! Index definitions, as a chaincode package holds them in `META-INF/statedb/couchdb`.

use std::collections::BTreeMap;

use carecord_proto::hash::sha256;
use serde_json::{Value, json};

use super::document::Path;
use super::request::{Sort, design_name, members, parse_json};
use super::selector::Selector;
use super::{QueryError, collation, invalid};

/// Indexes of one chaincode's public state, or of one collection.
const MAX_INDEXES: usize = 64;
/// Fields of one index.
const MAX_INDEX_FIELDS: usize = 32;
/// Part of every index id. Changing it rebuilds all indexes.
const FORMAT: &[u8] = b"carecord-index-1";
const FOLDER: &str = "META-INF/statedb/couchdb/";
const FILTER: &str = "partial_filter_selector";

/// A hash of everything that decides an index's entries: the format, the collation, the fields and the filter.
pub(super) type IndexId = [u8; 8];

/// One index definition.
#[derive(Clone, Debug)]
pub struct Index {
    /// Its design document, without `_design/`.
    pub design: String,
    /// Its name.
    pub name: String,
    /// The collection that it covers, or the empty string for public state.
    pub collection: String,
    pub(super) id: IndexId,
    pub(super) fields: Vec<Path>,
    pub(super) filter: Option<Selector>,
    /// An equivalent definition without names, for the catalogue.
    pub(super) canonical: String,
}

/// The indexes of one chaincode package.
#[derive(Clone, Debug, Default)]
pub struct Indexes {
    defined: Vec<Index>,
    rejected: BTreeMap<String, String>,
}

impl Index {
    pub(super) fn parse(collection: &str, file: &[u8]) -> Result<Self, QueryError> {
        let json = parse_json(file)?;
        let outer = members(&json, &["index", "ddoc", "name", "type", "partitioned", "w"])?;
        if outer.get("type").is_some_and(|kind| kind != "json") || json["partitioned"] == true {
            return Err(invalid("only unpartitioned indexes of type json are supported"));
        }
        let inner = members(&json["index"], &["fields", FILTER])?;
        let fields = Sort::parse(&json["index"]["fields"])?.fields;
        if fields.is_empty() || fields.len() > MAX_INDEX_FIELDS {
            return Err(invalid(format!("an index needs 1 to {MAX_INDEX_FIELDS} fields")));
        }
        let filter = inner.get(FILTER).cloned().unwrap_or_else(|| json!({}));
        let names: Vec<_> = fields.iter().map(|path| &path.name).collect();
        let canonical = json!({"index": {"fields": names, FILTER: filter}}).to_string();
        let hash = sha256(&[FORMAT, &collation::FINGERPRINT[..], canonical.as_bytes()]);
        let name = |member: &str| match outer.get(member) {
            None => Ok(hex::encode(&sha256(&[canonical.as_bytes()])[..8])),
            Some(Value::String(name)) if !name.is_empty() => Ok(name.clone()),
            Some(_) => Err(invalid(format!("{member} needs a non-empty string"))),
        };
        Ok(Self {
            design: design_name(&name("ddoc")?).to_owned(),
            name: name("name")?,
            collection: collection.to_owned(),
            id: std::array::from_fn(|at| hash[at]),
            fields,
            filter: Some(Selector::parse(&filter)?)
                .filter(|it| !matches!(it, Selector::Everything)),
            canonical,
        })
    }

    /// The names of its fields, in order.
    pub fn fields(&self) -> Vec<&str> {
        self.fields.iter().map(|path| path.name.as_str()).collect()
    }

    /// `prefix`, the sort keys of the document's fields, and its state key. `None` if the index omits the document.
    pub(super) fn entry_key(&self, prefix: &[u8], key: &[u8], document: &Value) -> Option<Vec<u8>> {
        // A filter that exceeds a limit must not stop a commit. The document is indexed, and queries report the error.
        if self.filter.as_ref().is_some_and(|it| matches!(it.matches(document), Ok(false))) {
            return None;
        }
        let mut entry = prefix.to_vec();
        for path in &self.fields {
            collation::encode(path.find(document).ok()?, &mut entry);
        }
        entry.extend_from_slice(key);
        Some(entry)
    }
}

impl Indexes {
    /// Reads the index files among a package's files, which are keyed by paths that start with `META-INF/`.
    pub fn read(files: &BTreeMap<String, Vec<u8>>) -> Self {
        let mut indexes = Self::default();
        for (path, file) in files {
            let Some(below) = path.strip_prefix(FOLDER) else { continue };
            if let Err(QueryError::Invalid(reason)) = indexes.add(below, file) {
                indexes.rejected.insert(path.clone(), reason);
            }
        }
        indexes
    }

    /// As in Fabric, a later file replaces an index with the same design document and name.
    fn add(&mut self, path: &str, file: &[u8]) -> Result<(), QueryError> {
        let collection = match path.split('/').collect::<Vec<_>>()[..] {
            ["indexes", _, ..] => "",
            ["collections", collection, "indexes", _, ..] if !collection.is_empty() => collection,
            _ => {
                return Err(invalid("index files belong in indexes/ or collections/NAME/indexes/"));
            }
        };
        let index = Index::parse(collection, file)?;
        self.defined.retain(|it| {
            it.collection != collection || it.design != index.design || it.name != index.name
        });
        if self.of(collection).count() >= MAX_INDEXES {
            return Err(invalid(format!("there are more than {MAX_INDEXES} indexes")));
        }
        self.defined.push(index);
        Ok(())
    }

    /// All valid definitions.
    pub fn all(&self) -> &[Index] {
        &self.defined
    }

    /// The invalid files, each with the reason.
    pub fn rejected(&self) -> &BTreeMap<String, String> {
        &self.rejected
    }

    pub(super) fn of(&self, collection: &str) -> impl Iterator<Item = &Index> {
        self.defined.iter().filter(move |index| index.collection == collection)
    }
}

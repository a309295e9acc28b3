//! A model of what a power failure leaves, which promises no more than POSIX does.
//!
//! Syncing a file makes its content durable, and syncing a directory its entries. Of the other changes, any subset may reach the
//! disk. Only a rename within one directory is atomic.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::trace::Call;

const SECTOR_BYTES: usize = 512;

/// Files with their contents, and directories with `None`.
pub(super) type Image = BTreeMap<PathBuf, Option<Vec<u8>>>;

/// Sets or removes directory entries, which point to an index in [`Disk::nodes`].
type Change = Vec<(OsString, Option<usize>)>;

enum Node {
    File { synced: Vec<u8>, cached: Vec<u8> },
    Directory { synced: BTreeMap<OsString, usize>, unsynced: Vec<Change> },
}

pub(super) struct Disk {
    root: PathBuf,
    /// The first is the root.
    nodes: Vec<Node>,
    /// The nodes that the command created or wrote.
    changed: BTreeSet<usize>,
}

impl Disk {
    /// A disk on which all of `image` is durable.
    pub(super) fn new(root: &Path, image: &Image) -> Self {
        let nodes = vec![Node::directory()];
        let mut disk = Self { root: root.to_owned(), nodes, changed: BTreeSet::new() };
        for (path, content) in image {
            let file =
                |bytes: &Vec<u8>| Node::File { synced: bytes.clone(), cached: bytes.clone() };
            disk.add_durably(path, content.as_ref().map_or_else(Node::directory, file));
        }
        disk
    }

    pub(super) fn apply(&mut self, call: &Call) {
        match call {
            Call::CreateFile(path) => {
                self.create(path, Node::File { synced: Vec::new(), cached: Vec::new() });
            }
            Call::CreateDirectory(path) => self.create(path, Node::directory()),
            Call::Truncate(path, length) => self.edit(path, |bytes| bytes.resize(*length, 0)),
            Call::Copy(path, length) => {
                self.edit(path, |bytes| bytes.resize(bytes.len() + length, b'?'));
            }
            Call::Write(path, offset, new) => self.edit(path, |bytes| {
                let start = offset.unwrap_or(bytes.len());
                bytes.resize(bytes.len().max(start + new.len()), 0);
                bytes[start..start + new.len()].copy_from_slice(new);
            }),
            Call::Sync(path) => match self.find(path).map(|node| &mut self.nodes[node]) {
                Some(Node::File { synced, cached }) => synced.clone_from(cached),
                Some(Node::Directory { synced, unsynced }) => {
                    *synced = entries(synced, &std::mem::take(unsynced), &mut || true);
                }
                None => {}
            },
            Call::Rename(from, to) if from.parent() == to.parent() => {
                self.change(to, vec![(name(from), None), (name(to), self.find(from))]);
            }
            Call::Rename(from, to) => {
                self.change(to, vec![(name(to), self.find(from))]);
                self.change(from, vec![(name(from), None)]);
            }
            Call::Remove(path) => self.change(path, vec![(name(path), None)]),
        }
    }

    /// What is left below `directory`. `survives` decides for each unsynced change of a directory, and each unsynced sector.
    pub(super) fn after_power_loss(
        &self,
        directory: &Path,
        survives: &mut dyn FnMut() -> bool,
    ) -> Image {
        let mut image = Image::new();
        self.walk(&self.root, 0, directory, survives, &mut |path, _, content| {
            image.insert(path.to_owned(), content);
        });
        image
    }

    /// What the command has created or written, as running programs see it.
    pub(super) fn written(&self) -> Image {
        let mut image = Image::new();
        self.walk(&self.root, 0, &self.root, &mut || true, &mut |path, node, content| {
            if self.changed.contains(&node) {
                image.insert(path.to_owned(), content);
            }
        });
        image
    }

    /// Whether this is a file whose content is not all on disk.
    pub(super) fn is_dirty(&self, path: &Path) -> bool {
        let node = self.find(path).map(|node| &self.nodes[node]);
        matches!(node, Some(Node::File { synced, cached }) if synced != cached)
    }

    fn walk(
        &self,
        path: &Path,
        node: usize,
        wanted: &Path,
        survives: &mut dyn FnMut() -> bool,
        visit: &mut dyn FnMut(&Path, usize, Option<Vec<u8>>),
    ) {
        match &self.nodes[node] {
            Node::File { synced, cached } => {
                visit(path, node, Some(torn(synced, cached, survives)))
            }
            Node::Directory { synced, unsynced } => {
                if path.starts_with(wanted) {
                    visit(path, node, None);
                }
                for (name, child) in entries(synced, unsynced, survives) {
                    let path = path.join(name);
                    if path.starts_with(wanted) || wanted.starts_with(&path) {
                        self.walk(&path, child, wanted, survives, visit);
                    }
                }
            }
        }
    }

    fn find(&self, path: &Path) -> Option<usize> {
        let mut node = 0;
        for name in path.strip_prefix(&self.root).ok()? {
            let Node::Directory { synced, unsynced } = &self.nodes[node] else { return None };
            let latest = unsynced.iter().flatten().rfind(|(changed, _)| changed == name);
            node = latest.map_or_else(|| synced.get(name).copied(), |(_, child)| *child)?;
        }
        Some(node)
    }

    fn create(&mut self, path: &Path, node: Node) {
        if path.starts_with(&self.root) && self.find(path).is_none() {
            let index = self.nodes.len();
            self.nodes.push(node);
            self.changed.insert(index);
            self.change(path, vec![(name(path), Some(index))]);
        }
    }

    fn edit(&mut self, path: &Path, edit: impl FnOnce(&mut Vec<u8>)) {
        if let Some(node) = self.find(path)
            && let Node::File { cached, .. } = &mut self.nodes[node]
        {
            edit(cached);
            self.changed.insert(node);
        }
    }

    /// Changes the directory that holds `path`.
    fn change(&mut self, path: &Path, change: Change) {
        if let Some(Node::Directory { unsynced, .. }) = self.parent_of(path) {
            unsynced.push(change);
        }
    }

    fn add_durably(&mut self, path: &Path, node: Node) {
        let index = self.nodes.len();
        self.nodes.push(node);
        if let Some(Node::Directory { synced, .. }) = self.parent_of(path) {
            synced.insert(name(path), index);
        }
    }

    /// An unknown directory was created by a node, which is not traced.
    fn parent_of(&mut self, path: &Path) -> Option<&mut Node> {
        let parent = path.parent().filter(|parent| parent.starts_with(&self.root))?;
        if self.find(parent).is_none() {
            self.add_durably(parent, Node::directory());
        }
        self.find(parent).map(|node| &mut self.nodes[node])
    }
}

impl Node {
    fn directory() -> Self {
        Self::Directory { synced: BTreeMap::new(), unsynced: Vec::new() }
    }
}

fn name(path: &Path) -> OsString {
    path.file_name().unwrap_or_default().to_owned()
}

fn entries(
    synced: &BTreeMap<OsString, usize>,
    unsynced: &[Change],
    survives: &mut dyn FnMut() -> bool,
) -> BTreeMap<OsString, usize> {
    let mut entries = synced.clone();
    for (name, node) in unsynced.iter().filter(|_| survives()).flatten() {
        match node {
            Some(node) => entries.insert(name.clone(), *node),
            None => entries.remove(name),
        };
    }
    entries
}

/// The first choice is whether the new length reaches the disk. A lost sector then holds zeros.
fn torn(synced: &[u8], cached: &[u8], survives: &mut dyn FnMut() -> bool) -> Vec<u8> {
    if synced == cached || !survives() {
        return synced.to_vec();
    }
    let mut bytes = cached.to_vec();
    for sector in bytes.chunks_mut(SECTOR_BYTES).filter(|_| !survives()) {
        sector.fill(0);
    }
    bytes
}

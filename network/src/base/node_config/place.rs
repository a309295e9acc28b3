//! Where a node's files lie and where it listens.

use std::path::{Component, Path, PathBuf};

use super::NodeConfig;
use crate::error::{Failure, Outcome};
use crate::state::replace_file;

impl NodeConfig {
    /// Where it listens for clients.
    pub fn client_listen(&self) -> &str {
        self.listen.as_ref().unwrap_or(&self.address)
    }

    /// Where an orderer listens for the others.
    pub fn consenter_listen(&self) -> &str {
        let own = self.cluster_listen.as_deref().or(self.cluster_address.as_deref());
        own.unwrap_or_else(|| self.client_listen())
    }

    /// Everywhere it listens.
    pub(crate) fn listens(&self) -> impl Iterator<Item = &str> {
        let beside = self.operations_address.iter().chain(&self.admin_address).map(String::as_str);
        [self.client_listen(), self.consenter_listen()].into_iter().chain(beside)
    }

    /// Writes it as the file `path`, with relative paths if it has a root.
    pub fn save(&self, path: &Path) -> Outcome<()> {
        let mut config = self.clone();
        if let Some(root) = self.root_of(path)? {
            config.each_path(|it| *it = it.strip_prefix(&root).unwrap_or(it).to_owned());
        }
        replace_file(path, config.to_toml().as_bytes())
    }

    /// With the paths that the file `path` means.
    pub(super) fn rooted(mut self, path: &Path) -> Outcome<Self> {
        if let Some(root) = self.root_of(path)? {
            self.each_path(|it| *it = root.join(&*it));
        }
        Ok(self)
    }

    /// Links are not followed: the folder keeps the name by which commands know it.
    fn root_of(&self, path: &Path) -> Outcome<Option<PathBuf>> {
        let Some(root) = &self.root else { return Ok(None) };
        let mut folder = std::path::absolute(path).map_err(|error| Failure::file(path, &error))?;
        folder.pop();
        for part in root.components() {
            if part != Component::ParentDir || !folder.pop() {
                folder.push(part);
            }
        }
        Ok(Some(folder))
    }

    pub(crate) fn each_path(&mut self, change: impl FnMut(&mut PathBuf)) {
        let Self {
            msp_dir, data_dir, admin_client_roots, channels, tls, operations_tls, cas, ..
        } = self;
        let of_cas = cas.iter_mut().flat_map(|ca| {
            let keys = [&mut ca.signing].into_iter().chain(&mut ca.tls);
            let keys = keys
                .flat_map(|it| [&mut it.certificate, &mut it.key].into_iter().chain(&mut it.chain));
            let secret = ca.registrar.iter_mut().map(|it| &mut it.secret_file);
            keys.chain(secret).chain(&mut ca.passphrase_file).chain([&mut ca.data_dir])
        });
        [msp_dir, data_dir, &mut tls.certificate, &mut tls.key]
            .into_iter()
            .chain(admin_client_roots)
            .chain(channels)
            .chain(&mut tls.roots)
            .chain(operations_tls.iter_mut().flat_map(|it| &mut it.client_roots))
            .chain(of_cas)
            .for_each(change);
    }
}

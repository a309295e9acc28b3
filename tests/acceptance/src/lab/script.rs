//! A document's commands, each on the host that `# at NAME` names.

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use super::{Lab, PATIENCE};
use crate::document::Document;
use crate::program::Started;

const AT: &str = "# at ";
/// Who says so lets the next host go on.
const WAITING: &str = "waiting: ";
/// What is read out to whoever is asked for words next.
const WORDS: &str = "words: ";

impl Lab {
    /// Runs what stands in the document `path` under `heading`; answers how many commands of ours that were.
    pub(crate) async fn follow(&mut self, path: &str, heading: &str) -> Outcome<usize> {
        let document = Document::section(path, heading)?;
        for block in document.blocks() {
            self.block(block).await.map_err(|failure| failure.at(format!("{path}: {heading}")))?;
        }
        Ok(document.blocks().iter().map(|block| block.matches("carecord ").count()).sum())
    }

    /// Runs one block; it ends when all its hosts have.
    pub(crate) async fn block(&mut self, block: &str) -> Outcome<()> {
        let mut waiting = Vec::new();
        for (name, script) in block.split(AT).filter_map(|part| part.split_once('\n')) {
            let mut started = self.shell(name, script)?.start()?;
            let is_waiting = tokio::time::timeout(PATIENCE, started.says(WAITING)).await;
            match is_waiting {
                Ok(true) => waiting.push((name, script, started)),
                _ => self.end(name, script, started).await?,
            }
        }
        for (name, script, started) in waiting {
            self.end(name, script, started).await?;
        }
        Ok(())
    }

    async fn end(&mut self, name: &str, script: &str, started: Started) -> Outcome<()> {
        let said = started.end(PATIENCE).await?;
        if !said.ok {
            return Err(Failure::new(
                Code::Short,
                format!("at {name}:\n{script}{}", said.last_words()),
            ));
        }
        if let Some(words) = said.out.lines().rev().find_map(|line| line.strip_prefix(WORDS)) {
            words.clone_into(&mut self.words);
        }
        Ok(())
    }
}

//! The configuration reference, from the structs that the configuration files are parsed into.
//!
//! The description of a key is the doc comment of its field.

use std::collections::{BTreeMap, BTreeSet};

use carecord::node::config::LogConfig;
use serde_json::{Value, json};

use super::{code_list, table};
use crate::usage::{command_tree, subcommands};
use crate::{Repository, Result};

/// A configuration file.
struct File {
    title: &'static str,
    introduction: &'static str,
    /// The struct of the whole file.
    root: &'static str,
    /// The source files that define this struct and those inside it.
    sources: &'static [&'static str],
}

const FILES: [File; 3] = [
    File {
        title: "node.toml",
        introduction: "Configures one peer, orderer or CA. `carecord network init` and `carecord org new` write it to \
                       `nodes/NAME/node.toml` in the network directory. The `ca.toml` of a standalone CA has the same keys. \
                       Restart the node after a change.",
        root: "NodeConfig",
        sources: &[
            "network/src/base/node_config.rs",
            "msp/ca/src/service/config.rs",
            "msp/ca/src/secret.rs",
            "peer/src/chaincode/builders/config.rs",
        ],
    },
    File {
        title: "portal.toml",
        introduction: "Configures an organisation's web portal. `carecord portal add` writes it. Paths are relative to the \
                       file. Run `carecord portal restart` after a change. The table `[sms]` is described under \
                       [Send text messages](../operate/portal.md#send-text-messages), `[help]` under \
                       [Show whom to call](../operate/portal.md#show-whom-to-call), and `[billing]` under \
                       [Show how to pay](../operate/portal.md#show-how-to-pay).",
        root: "Config",
        sources: &["portal/src/config.rs"],
    },
    File {
        title: "Topology",
        introduction: "Describes a whole network on one machine, for `carecord network up --topology FILE`. \
                       `network/topologies/demo.toml` is an example.",
        root: "Topology",
        sources: &["network/src/base/topology/raw.rs"],
    },
];

const OTHER_VARIABLES: &str = "These variables have no option:

| Variable | Description |
|---|---|
| `CARECORD_SUPERVISED` | If set, a supervisor other than systemd restarts this node, portal or synchronisation. |
| `CA__NAME`, `PEER__NAME`, `ORDERER__NAME`, `PORTAL__NAME`, `SYNC__NAME` | `network run` and `network up` give this variable only to processes of that kind, as `NAME`. |
| `CARECORD_LOG_STDOUT` | If set, nodes and portals log to standard output instead of standard error. |
| `CARECORD_PKCS11_TOKEN` | URI of the PKCS#11 token in which new signing keys of CAs and nodes are generated. |
| `CARECORD_CA_PASSPHRASE` | Passphrase of a CA's encrypted keys, if its configuration names no `passphrase_file`. |
| `CARECORD_CACHE` | Directory for builds, and for the temporary network of `carecord demo`. Default: `~/.cache/carecord`. |
| `CARECORD_BIN` | Path of the `carecord` program, for SDK functions that start a sample network. |
| `CARECORD_PORT_COUNTER` | A file through which networks take free ports in turn. Give parallel CI jobs on one machine the same path, so that none takes a port of another's stopped node. |
| `AWS_*` | Credentials and settings of a vault's S3 object store. See [the vault](../operate/vault.md). |
";

/// A field of a struct, as the source declares it.
#[derive(Debug, PartialEq)]
struct Field {
    name: String,
    rust_type: String,
    description: String,
    has_default: bool,
}

pub(super) fn page(repository: &Repository) -> Result<String> {
    let mut page =
        "# Configuration\n\nAll configuration files are TOML. An unknown key is an error.\n\n"
            .to_owned();
    for File { title, introduction, root, sources } in FILES {
        let source: String =
            sources.iter().map(|path| repository.read(path)).collect::<Result<_>>()?;
        page += &format!("## {title}\n\n{introduction}\n\n{}", tables(&source, root, "")?);
    }
    Ok(page + &environment())
}

/// The table of the struct `name`, whose keys start with `prefix`, followed by those of the structs inside it.
fn tables(source: &str, name: &str, prefix: &str) -> Result<String> {
    let fields = fields(source, name).ok_or_else(|| format!("the struct {name} was not found"))?;
    let (defaults, mut rows, mut nested) = (defaults(name), Vec::new(), String::new());
    for Field { name: key, rust_type, mut description, has_default } in fields {
        if description.is_empty() {
            return Err(format!("the configuration key {name}::{key} needs a doc comment"));
        }
        let names = Vec::from_iter(rust_type.split(['<', '>']).filter(|it| !it.is_empty()));
        let (inner, is_list) = (names.last().copied().unwrap_or_default(), names.contains(&"Vec"));
        let is_table = source.contains(&format!("struct {inner} {{"));
        let kind = if is_table { "table" } else { scalar(inner) };
        if is_table {
            let path = format!("{prefix}{key}");
            let heading = if is_list { format!("[[{path}]]") } else { format!("[{path}]") };
            nested +=
                &format!("### `{heading}`\n\n{}", tables(source, inner, &format!("{path}."))?);
        }
        if let Some(value) = defaults.get(&key) {
            description += &format!(" Default: `{value}`.");
        }
        let required = if has_default || names.first() == Some(&"Option") { "no" } else { "yes" };
        let kind = if is_list { format!("list of {kind}s") } else { kind.to_owned() };
        rows.push([format!("`{key}`"), kind, required.to_owned(), description]);
    }
    Ok(table(["Key", "Type", "Required", "Description"], rows) + &nested)
}

/// The default values of the structs that define them all in one place.
fn defaults(name: &str) -> Value {
    match name {
        "LogConfig" => json!(LogConfig::default()),
        "Limits" => json!(carecord_ca::service::Limits::default()),
        _ => Value::Null,
    }
}

fn scalar(rust_type: &str) -> &'static str {
    match rust_type {
        "bool" => "boolean",
        "PathBuf" => "path",
        "i64" | "u16" | "u32" | "u64" | "usize" => "integer",
        map_entry if map_entry.contains(',') => "table",
        _ => "string",
    }
}

/// The fields of the struct `name` in rustfmt-formatted source.
fn fields(source: &str, name: &str) -> Option<Vec<Field>> {
    let (before, rest) = source.split_once(&format!("struct {name} {{\n"))?;
    let is_default = |line: &str| line.starts_with("#[serde(") && line.contains("default");
    let mut attributes = before.lines().rev().skip(1).take_while(|line| line.starts_with("#["));
    let all_default = attributes.any(is_default);
    let (mut fields, mut comment, mut has_default) = (Vec::new(), Vec::new(), all_default);
    for line in rest.split_once("\n}")?.0.lines().map(str::trim) {
        if let Some(text) = line.strip_prefix("///") {
            comment.push(text.trim());
        } else if line.starts_with("#[") {
            has_default |= is_default(line);
        } else if let Some((declared, rust_type)) = line.split_once(": ") {
            fields.push(Field {
                name: declared.rsplit(' ').next()?.to_owned(),
                rust_type: rust_type.trim_end_matches(',').to_owned(),
                description: std::mem::take(&mut comment).join(" "),
                has_default: std::mem::replace(&mut has_default, all_default),
            });
        }
    }
    Some(fields)
}

fn environment() -> String {
    let root = command_tree();
    let mut options: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for argument in subcommands("carecord", &root).iter().flat_map(|(_, it)| it.get_arguments()) {
        if let Some((variable, long)) = argument.get_env().zip(argument.get_long()) {
            let variable = variable.to_string_lossy().into_owned();
            options.entry(variable).or_default().insert(format!("--{long}"));
        }
    }
    let rows = options.into_iter().map(|(name, options)| [format!("`{name}`"), code_list(options)]);
    format!(
        "## Environment variables\n\nThese variables set an option of the [commands](commands.md). \
         An option on the command line takes precedence.\n\n{}{OTHER_VARIABLES}",
        table(["Variable", "Option"], rows)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: &str = "pub struct A {\n    /// One\n    /// two.\n    pub x: u32,\n    /// Bs.\n    #[serde(default)]\n    \
                          pub b: Vec<B>,\n}\n\n#[serde(default)]\npub struct B {\n    /// Y.\n    y: bool,\n}\n";

    #[test]
    fn keys_types_and_nested_tables_come_from_the_structs() {
        let text = tables(SOURCE, "A", "").unwrap();
        for line in [
            "| `x` | integer | yes | One two. |",
            "| `b` | list of tables | no | Bs. |",
            "### `[[b]]`",
            "| `y` | boolean | no | Y. |",
        ] {
            assert!(text.contains(line), "{text}");
        }
    }

    #[test]
    fn a_key_without_a_description_is_refused() {
        let refusal = tables(&SOURCE.replace("    /// Y.\n", ""), "A", "").unwrap_err();
        assert!(refusal.contains("B::y"), "{refusal}");
    }
}

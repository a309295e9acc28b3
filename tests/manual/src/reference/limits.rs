//! The limits reference. `tests/manual/limits.txt` selects and describes the constants, and the source gives their values.

use super::{constant, table};
use crate::{Repository, Result};

const LIST: &str = "tests/manual/limits.txt";

const INTRODUCTION: &str = "# Limits

These limits are constants of the program. Each value is a maximum, unless its row describes a fixed period or a minimum.
A request that exceeds a limit is refused, unless its row says otherwise. The limits that an operator can change, such as vault quotas and block sizes, are in
[Configuration](configuration.md). [Contract functions](contracts.md) lists further limits of each contract.
";

const BYTES: [(u128, &str); 5] =
    [(1 << 40, "TiB"), (1 << 30, "GiB"), (1 << 20, "MiB"), (1 << 10, "KiB"), (1, "bytes")];
const MILLISECONDS: [(u128, &str); 5] =
    [(86_400_000, "days"), (3_600_000, "h"), (60_000, "min"), (1_000, "s"), (1, "ms")];

pub(super) fn page(repository: &Repository) -> Result<String> {
    let mut page = format!("{INTRODUCTION}\n");
    for section in repository.read(LIST)?.split("\n## ").skip(1) {
        let (title, lines) = section.split_once('\n').unwrap_or((section, ""));
        let rows = lines.lines().filter(|line| !line.is_empty()).map(|line| row(repository, line));
        let rows = rows.collect::<Result<Vec<_>>>()?;
        page += &format!("## {title}\n\n{}", table(["Limit", "Value", "Constant"], rows));
    }
    Ok(page)
}

fn row(repository: &Repository, line: &str) -> Result<[String; 3]> {
    let [path, name, unit, description] = Vec::from_iter(line.splitn(4, ' '))[..] else {
        return Err(format!("{LIST}: expected FILE CONSTANT UNIT DESCRIPTION: {line}"));
    };
    let value = constant::value(&repository.read(path)?, name)
        .ok_or_else(|| format!("{LIST}: cannot read the constant {name} in {path}"))?;
    let shown = match unit {
        "count" => grouped(value),
        "bytes" => scaled(value, &BYTES),
        "ms" => scaled(value, &MILLISECONDS),
        "s" => scaled(value * 1_000, &MILLISECONDS),
        "days" => scaled(value * 86_400_000, &MILLISECONDS),
        _ => return Err(format!("{LIST}: {name} has the unknown unit {unit}")),
    };
    Ok([description.to_owned(), shown, format!("[`{name}`](../../{path})")])
}

/// `value` in the largest unit that divides it.
fn scaled(value: u128, units: &[(u128, &str)]) -> String {
    let (size, unit) =
        units.iter().find(|(size, _)| value.is_multiple_of(*size)).unwrap_or(&(1, ""));
    format!("{} {unit}", grouped(value / size))
}

/// `value` with commas between the thousands.
fn grouped(value: u128) -> String {
    match value / 1_000 {
        0 => value.to_string(),
        thousands => format!("{},{:03}", grouped(thousands), value % 1_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_shown_exactly() {
        assert_eq!(scaled(33 << 20, &BYTES), "33 MiB");
        assert_eq!(scaled(1_025, &BYTES), "1,025 bytes");
        assert_eq!(scaled(900_000, &MILLISECONDS), "15 min");
        assert_eq!(grouped(1_000_020), "1,000,020");
    }
}

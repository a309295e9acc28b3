//! Reads the value of an integer or `Duration` constant from Rust source.

/// The value of the constant `name`. A duration is given in milliseconds.
///
/// Supports literals, other constants of the same file, and the operators `+`, `<<`, `*` and `/` without parentheses.
pub(super) fn value(source: &str, name: &str) -> Option<u128> {
    let (_, declaration) = source.split_once(&format!("const {name}: "))?;
    let (_, expression) = declaration.split_once(';')?.0.split_once('=')?;
    evaluate(source, expression)
}

fn evaluate(source: &str, expression: &str) -> Option<u128> {
    let expression = expression.trim();
    for (constructor, milliseconds) in
        [("Duration::from_secs(", 1_000), ("Duration::from_millis(", 1)]
    {
        if let Some((_, argument)) = expression.split_once(constructor) {
            return evaluate(source, argument.strip_suffix(')')?)?.checked_mul(milliseconds);
        }
    }
    // The operator that binds least is applied last, and so is the rightmost of equal ones.
    for operators in [&["<<"][..], &["+"], &["*", "/"]] {
        let found =
            operators.iter().filter_map(|operator| Some((expression.rfind(*operator)?, *operator)));
        let Some((at, operator)) = found.max() else { continue };
        let left = evaluate(source, &expression[..at])?;
        let right = evaluate(source, &expression[at + operator.len()..])?;
        return match operator {
            "<<" => left.checked_shl(right.try_into().ok()?),
            "+" => left.checked_add(right),
            "*" => left.checked_mul(right),
            _ => left.checked_div(right),
        };
    }
    expression.replace('_', "").parse().ok().or_else(|| value(source, expression))
}

#[cfg(test)]
mod tests {
    use super::value;

    #[test]
    fn constants_are_evaluated_as_rust_does() {
        let source = "const A: u64 = 18 * 365 + 5;\nconst B: usize = 1 + 1 << 2 * 5;\npub const C: u64 = A / 2 * 2;\n\
                      const D: Duration =\n    Duration::from_secs(2 * 60);\nconst E: u8 = other::E;";
        let values = ["A", "B", "C", "D", "E", "F"].map(|name| value(source, name));
        assert_eq!(values, [Some(6_575), Some(2_048), Some(6_574), Some(120_000), None, None]);
    }
}

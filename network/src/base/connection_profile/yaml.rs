//! Writes a JSON object as YAML.

use serde_json::Value;

/// Objects are written in block style. Everything else keeps its JSON form, which is valid YAML.
pub(crate) fn text(object: &Value) -> String {
    format!("---{}\n", value(object, ""))
}

fn value(json: &Value, indent: &str) -> String {
    let Some(fields) = json.as_object().filter(|it| !it.is_empty()) else {
        return format!(" {json}");
    };
    let deeper = format!("{indent}  ");
    // Without quotes, an organisation named `No` or `1` would not be a string.
    let field = |(key, inner): (&String, &Value)| {
        format!("\n{indent}{}:{}", Value::from(key.as_str()), value(inner, &deeper))
    };
    fields.iter().map(field).collect()
}

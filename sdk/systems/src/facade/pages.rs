//! The two pages of a launch.

use super::answer::{Reply, reply};
use super::door::Parameters;
use super::smart::origin;
use crate::care::escaped;
use crate::chart::Item;
use crate::resource::{texts, word};

const STYLE: &str = "body{font:1rem/1.5 system-ui;max-width:34rem;margin:3rem auto;padding:0 1rem;overflow-wrap:anywhere}\
    label,input,select,button{display:block;font:inherit;max-width:100%}input,select{width:100%;margin-bottom:1rem}\
    input,select,button{padding:.5rem;box-sizing:border-box}";

/// Asks for the facade's token; `request` is that of an app that was started by itself.
pub(super) fn sign_in(request: Option<&Parameters>, status: u16) -> Reply {
    let wrong = if status == 200 { "" } else { "<p role=\"alert\">That is not the token.</p>" };
    let field = "<label for=\"token\">The token that <code>carecord fhir serve</code> has printed</label>\
        <input id=\"token\" name=\"token\" type=\"password\" autocomplete=\"off\" required>";
    page(status, &format!("{wrong}{}{field}<button>Go on</button>", asking(request)))
}

pub(super) fn choose(
    token: &str,
    request: Option<&Parameters>,
    apps: &[String],
    (patients, warnings): &(Vec<Item>, Vec<String>),
) -> Reply {
    let alert = |text: &String| format!("<p role=\"alert\">{}</p>", escaped(text));
    let alerts = String::from_iter(warnings.iter().map(alert));
    if patients.is_empty() && !alerts.is_empty() {
        return page(503, &alerts);
    }
    if patients.is_empty() || apps.is_empty() {
        return page(
            200,
            "<p>No patient lets you read, or no app was named with <code>--app</code>.</p>",
        );
    }
    let called = |Item { value, .. }: &Item| {
        let name = &value["name"][0];
        let words =
            [texts(name, "given"), texts(name, "family"), texts(value, "birthDate")].concat();
        format!("{} ({})", words.join(" "), &word(value, "id")[..8])
    };
    let patient = select("Patient", patients.iter().map(|it| (word(&it.value, "id"), called(it))));
    let app = if request.is_some() {
        String::new()
    } else {
        select("App", apps.iter().map(|it| (it.as_str(), it.clone())))
    };
    let fields = format!("{alerts}{}{}{patient}{app}", asking(request), hidden("token", token));
    page(
        200,
        &format!(
            "{fields}<p>The app gets this patient's records for an hour at most.</p><button>Start the app</button>"
        ),
    )
}

fn asking(request: Option<&Parameters>) -> String {
    let Some(request) = request else { return String::new() };
    let (app, scope) = (
        request.get("redirect_uri").and_then(origin).unwrap_or_default(),
        request.get("scope").unwrap_or_default(),
    );
    format!(
        "<p>{} asks for: <code>{}</code></p>{}",
        escaped(&app),
        escaped(scope),
        hidden("request", &request.to_string())
    )
}

fn select<'a>(label: &str, options: impl Iterator<Item = (&'a str, String)>) -> String {
    let options = String::from_iter(options.map(|(value, text)| {
        format!("<option value=\"{}\">{}</option>", escaped(value), escaped(&text))
    }));
    let name = label.to_lowercase();
    format!(
        "<label for=\"{name}\">{label}</label><select id=\"{name}\" name=\"{name}\">{options}</select>"
    )
}

fn hidden(name: &str, value: &str) -> String {
    format!("<input type=\"hidden\" name=\"{name}\" value=\"{}\">", escaped(value))
}

fn page(status: u16, form: &str) -> Reply {
    let head = format!(
        "<meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\"><title>Carecord</title><style>{STYLE}</style>"
    );
    let body = format!(
        "<main><h1>Start an app</h1><form method=\"post\" action=\"/choose\">{form}</form></main>"
    );
    reply(
        status,
        "text/html; charset=utf-8",
        format!("<!doctype html><html lang=\"en\"><head>{head}</head><body>{body}</body></html>"),
    )
}

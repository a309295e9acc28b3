//! Narratives as apps get them. Apps insert a narrative into their page as it is, and anyone who can add a record can write one.
//! The stored record is not changed.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use ammonia::Builder;
use carecord_sdk::fhir::markup::{self, Token};
use serde_json::json;

use crate::care::narrative::spelt_out;
use crate::resource::text::string_length;

const ROOT: &str = "<div xmlns=\"http://www.w3.org/1999/xhtml\"";
/// FHIR's invariant txt-1 allows these elements and attributes, and a few more that load or link something.
const ELEMENTS: &str = "a abbr acronym address b bdo big blockquote br caption cite code col colgroup dd del dfn div dl dt em h1 h2 \
    h3 h4 h5 h6 hr i img ins kbd li ol p pre q s samp small span strike strong sub sup table tbody td tfoot th thead tr tt u ul var";
const ATTRIBUTES: &str = "abbr align alt axis bgcolor border cellpadding cellspacing char charoff class colspan dir frame headers \
    height id lang rowspan rules scope span start style summary title type valign value width xml:lang";
const VOID: [&str; 4] = ["br", "col", "hr", "img"];
/// None of these can load a URL, or move content out of its place.
const STYLES: &str = "background-color border border-bottom border-collapse border-color border-left border-right border-spacing \
    border-style border-top border-width color font-family font-size font-style font-weight list-style-type padding padding-bottom \
    padding-left padding-right padding-top text-align text-decoration vertical-align white-space width";
const IMAGES: [&str; 5] =
    ["#", "data:image/png", "data:image/jpeg", "data:image/gif", "data:image/webp"];
/// Deeper elements are reduced to their text, because an HTML parser's time grows with the square of the depth.
const DEPTH_MAX: usize = 200;
const EMPTY: &str = "This narrative has no content that can be shown safely.";

static CLEANER: LazyLock<Builder<'static>> = LazyLock::new(|| {
    let words = |text: &'static str| HashSet::from_iter(text.split(' '));
    let mut cleaner = Builder::new();
    cleaner
        .tags(words(ELEMENTS))
        .generic_attributes(words(ATTRIBUTES))
        .tag_attributes(HashMap::from([("a", words("href name")), ("img", words("src"))]))
        .url_schemes(words("http https mailto tel urn data"))
        .filter_style_properties(words(STYLES))
        .link_rel(None)
        .attribute_filter(|_, name, value| is_safe(name, value).then_some(Cow::Borrowed(value)));
    cleaner
});

/// JSON or NDJSON with every narrative sanitised, at any depth. All other bytes stay as they are.
pub(super) fn sanitised_in(json: &str) -> String {
    let (mut written, mut rest) = (String::with_capacity(json.len()), json);
    // Inside the value of a `div`, how many brackets are open. A flawed resource can have a list there.
    let mut inside: Option<usize> = None;
    while let Some(at) = rest.find(['"', '[', '{', ']', '}', ',']) {
        let length = if rest[at..].starts_with('"') { string_length(&rest[at..]) } else { 1 };
        let (token, after) = rest[at..].split_at(length);
        written.push_str(&rest[..at]);
        rest = after;
        let is_key = || after.trim_start().starts_with(':');
        let decoded = || serde_json::from_str::<String>(token).unwrap_or_default();
        inside = match (token, inside) {
            ("[" | "{", _) => inside.map(|it| it + 1),
            ("]" | "}", _) => inside.and_then(|it| it.checked_sub(1)),
            (",", _) => inside.filter(|it| *it > 0),
            ("\"div\"", None) => is_key().then_some(0),
            (_, None) => (is_key() && token.contains('\\') && decoded() == "div").then_some(0),
            (_, Some(_)) if is_key() => inside,
            (_, Some(_)) => {
                written.push_str(&json!(sanitised(&decoded())).to_string());
                continue;
            }
        };
        written.push_str(token);
    }
    written + rest
}

/// One well-formed XHTML `div`, with the narrative's text and its harmless markup.
fn sanitised(narrative: &str) -> String {
    let clean = CLEANER.clean(&as_html(&spelt_out(narrative))).to_string();
    let xhtml = as_xhtml(&clean);
    match (is_blank(&clean), xhtml.strip_prefix("<div").filter(|_| has_one_root(&clean))) {
        (true, _) => format!("{ROOT}>{EMPTY}</div>"),
        (false, Some(rest)) => format!("{ROOT}{rest}"),
        (false, None) => format!("{ROOT}>{xhtml}</div>"),
    }
}

/// Prepares XHTML for the HTML parser, which misreads empty elements, CDATA sections and namespace prefixes.
/// Safety does not depend on this step.
fn as_html(narrative: &str) -> String {
    let (mut html, mut depth) = (String::new(), 0_usize);
    let known = |name: &str| ELEMENTS.split(' ').find(|it| it.eq_ignore_ascii_case(name));
    for token in markup::tokens(narrative.trim()) {
        match token {
            Token::Text(text) => html.push_str(text),
            Token::Literal(text) => html.push_str(&text.replace('&', "&amp;").replace('<', "&lt;")),
            Token::Start { name, attributes, is_empty } => {
                let Some(name) = known(name).filter(|_| depth < DEPTH_MAX) else {
                    html.push(' ');
                    continue;
                };
                html.extend(["<", name, attributes, ">"]);
                match (VOID.contains(&name), is_empty) {
                    (true, _) => {}
                    (false, true) => html.extend(["</", name, ">"]),
                    (false, false) => depth += 1,
                }
            }
            Token::End(name) => match known(name) {
                Some(name) if VOID.contains(&name) => {}
                Some(name) => {
                    html.extend(["</", name, ">"]);
                    depth = depth.saturating_sub(1);
                }
                None => html.push(' '),
            },
            _ => {}
        }
    }
    html
}

/// The cleaner escapes `<` and `>` in text and in attributes, so each one that is left belongs to a tag.
fn as_xhtml(clean: &str) -> String {
    let mut xhtml = String::with_capacity(clean.len());
    for piece in clean.split_inclusive('>') {
        let name = piece.rsplit_once('<').and_then(|(_, tag)| tag.split([' ', '>']).next());
        match piece.strip_suffix('>').filter(|_| name.is_some_and(|it| VOID.contains(&it))) {
            Some(open) => xhtml.extend([open, "/>"]),
            None => xhtml.push_str(piece),
        }
    }
    // Browsers skip a space at the start of a URL, so only what the cleaner skips there too may become one.
    let is_control = |it: char| it < ' ' && !matches!(it, '\t' | '\n' | '\r');
    let xhtml = xhtml.replace(is_control, " ").replace(['\u{fffe}', '\u{ffff}'], "\u{fffd}");
    xhtml.replace("&nbsp;", "&#160;")
}

fn has_one_root(clean: &str) -> bool {
    let mut depth = 0_usize;
    let ends_root = |(at, _): &(usize, &str)| {
        let tag = &clean[*at..];
        depth = (depth + usize::from(tag.starts_with("<div")))
            .saturating_sub(usize::from(tag.starts_with("</div>")));
        depth == 0
    };
    clean.match_indices('<').find(ends_root).is_some_and(|(at, _)| &clean[at..] == "</div>")
}

fn is_blank(clean: &str) -> bool {
    let mut texts = clean.split('<').map(|it| it.rsplit('>').next().unwrap_or(it));
    !clean.contains("<img") && texts.all(|it| it.trim().is_empty())
}

/// An image from another server would tell that server who reads the record, and when.
fn is_safe(attribute: &str, value: &str) -> bool {
    let value = value.to_ascii_lowercase().replace(|it: char| it <= ' ', "");
    match attribute {
        "src" => IMAGES.iter().any(|it| value.starts_with(it)),
        "href" => !value.starts_with("data:"),
        "style" => !["url(", "expression(", "\\"].iter().any(|it| value.contains(it)),
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn active_content_goes_and_the_result_is_xhtml() {
        for (inner, expected) in [
            ("a<script>b()</script><script src='x'/>c<style>p{}</style>", "ac"),
            ("<img src=\"x\" onerror=\"b()\" alt=\"a>b\"/>", "<img alt=\"a&gt;b\"/>"),
            ("<img src='https://other.example/1.png'>", "<img/>"),
            ("<img src='data:image/svg+xml,x'>", "<img/>"),
            (
                "<a href=' Java&#9;Script:b()'>a</a><a href='da&#10;ta:text/html,x'>b</a>",
                "<a>a</a><a>b</a>",
            ),
            (
                "<p style='position:fixed;color:red' ONCLICK=b()>a</p>",
                "<p style=\"color:red\">a</p>",
            ),
            ("<iframe src='x'/>2<form><input/>5</form>", " 2  5 "),
            ("<svg onload='b()'><h:script>b()</h:script></svg>a", "  a"),
            (
                "<![CDATA[K < 3 <script>]]><!-- --><a name='n'/>b",
                "K &lt; 3 &lt;script&gt;<a name=\"n\"></a>b",
            ),
            ("2<br></br>5&nbsp;&micro;g\u{b}R&D<b>x", "2<br/>5&#160;µg R&amp;D<b>x</b>"),
            ("<a href='&#xfffe;javascript:b()'>a</a>", "<a href=\"\u{fffd}javascript:b()\">a</a>"),
            ("<a href='&#1;javascript:b()'>a</a>", "<a>a</a>"),
            ("<b hidden=''>1</b>5 mg", "<b> [hidden: 1] </b>5 mg"),
            ("<input type='checkbox'/>Latex", " [ ] Latex"),
            ("<input value='&lt;script>'/>", " [&lt;script&gt;] "),
            ("<script>b()</script>", EMPTY),
        ] {
            let narrative = format!("{ROOT}>{inner}</div>");
            assert_eq!(sanitised(&narrative), format!("{ROOT}>{expected}</div>"), "{inner}");
        }
    }

    #[test]
    fn a_harmless_narrative_is_unchanged_and_a_bare_one_gets_a_root() {
        let harmless = format!(
            "{ROOT} xml:lang=\"de\"><table class=\"grid\"><tbody><tr><td colspan=\"2\" id=\"a\">K &lt; 3</td></tr></tbody></table>\
            <div><a href=\"https://example.org/?a=1&amp;b=2\">a</a></div><img src=\"data:image/png;base64,AA==\"/><hr/></div>"
        );
        assert_eq!(sanitised(&harmless), harmless);
        assert_eq!(sanitised("<div>a</div>b"), format!("{ROOT}><div>a</div>b</div>"));
        assert!(sanitised(&format!("{}a", "<div>".repeat(5_000))).contains(" a</div>"));
    }

    #[test]
    fn narratives_are_found_however_the_json_is_written() {
        let json = r#"{"a":"div","n":1.10,"section":[{"text":{"d\u0069v" : "<p onclick='x'>a","b":"<i>"}}],"div":["<p onclick='x'>a"],"c":"<i>"}"#;
        let clean = json!(format!("{ROOT}><p>a</p></div>")).to_string();
        assert_eq!(sanitised_in(json), json.replace("\"<p onclick='x'>a\"", &clean));
    }
}

// Letters keep their tables, lists and struck-out text, and nothing else of their markup.

import assert from "node:assert/strict";
import { test } from "node:test";
import { markupLayout } from "../web/app/letters/markup.js";
import { rtfLayout } from "../web/app/letters/rtf.js";

const written = (layout) =>
  layout
    .map((it) =>
      typeof it === "string" ? it : `${it.tag}${Object.values(it.attributes ?? {}).join("")}(${written(it.children)})`,
    )
    .join("");
const html = (markup) => written(markupLayout(markup));
const rtf = (body) => written(rtfLayout(`{\\rtf1\\ansi{\\fonttbl{\\f0 Arial;}}${body}}`)[0].children);

test("a cell stays in its row and column, with or without end tags", () => {
  const expected = "table(tbody(tr(th(Drug)th2(Dose))tr(td(A)td()td(1))))";
  assert.equal(
    html('<table> <tr><th>Drug</th><th colspan="2">Dose</th></tr> <tr><td>A</td><td/><td>1</td></tr></table>'),
    expected,
  );
  assert.equal(html("<TABLE><TR><TH>Drug<TH COLSPAN=2>Dose<TR><TD>A<TD><TD>1</TABLE>"), expected);
  assert.equal(
    html("<table><caption>C</caption><tr><td><table><tr><td>a</table></div><td>b</table>"),
    "div(heading(C))table(tbody(tr(td(table(tbody(tr(td(a)))))td(b))))",
  );
});

test("a footer that is written first is shown last", () => {
  assert.equal(html("<table><tfoot><tr><td>b<tbody><tr><td>a</table>"), "table(tbody(tr(td(a)))tbody(tr(td(b))))");
});

test("lists keep their numbers", () => {
  assert.equal(html("<ol start=3><li>a<ul><li>b</ul><li>c</ol>"), "ol3(li(aul(li(b)))li(c))");
});

test("text is struck out by a tag, a style, a class or a revision", () => {
  for (const markup of [
    "<s>x</s>",
    '<span style="TEXT-DECORATION: line-through">x</span>',
    '<style>p.a, span.old { text-decoration: line-through }</style><span class="b old">x</span>',
    '<span class="strikethrough">x</span>',
    '<content revised="delete">x</content>',
  ])
    assert.equal(html(`${markup}y`), "del(x)y", markup);
  assert.equal(html("<p><s>a<p>b</s>c"), "div(del(a))div(del(b)c)");
  assert.equal(
    html('<table><tr style="text-decoration:line-through"><td>a<tr><td><s>b<td>c</table>'),
    "table(tbody(tr(td(del(a)))tr(td(del(b))td(c))))",
  );
});

test("scripts, links, handlers and addresses are left out", () => {
  const layout = markupLayout(
    '<script>a()</script><a href="https://example.org" onclick="b()">x</a><img src="https://example.org/i" alt="y"><iframe src="z">',
  );
  assert.equal(written(layout), "ximg(y)");
  assert.doesNotMatch(JSON.stringify(layout), /example|onclick/);
});

test("deep nesting loses no text", () => {
  assert.match(html(`${"<div><span>".repeat(20_000)}x`), /\(x\)/);
  assert.match(html(`${"<table><td>".repeat(5000)}x`), /\(x\)/);
});

test("RTF keeps struck-out and deleted text apart", () => {
  assert.equal(rtf("a{\\strike b}c\\strike d\\strike0 e{\\deleted f}\\par"), "div(adel(b)cdel(d)edel(f))div(br())");
  assert.equal(rtf("10{\\super 9}/l \\'b5\\u8805?"), "div(10sup(9)/l µ≥)");
});

test("RTF tables keep empty and merged cells", () => {
  const rows =
    "\\trowd\\cellx1000\\cellx3000\\intbl A\\cell B\\cell\\row\\trowd\\cellx1000\\cellx2000\\cellx3000\\pard\\intbl C\\cell\\cell 1\\cell\\row";
  assert.equal(rtf(`x\\par${rows}\\pard y`), "div(x)table(tbody(tr(td(A)td2(B))tr(td(C)td()td(1))))div(y)");
});

//! A one-page PDF letter.

/// An A4 page with a heading and lines of ASCII text.
pub(super) fn letter(heading: &str, text: &str) -> String {
    let show = |line: &str| {
        format!("({}) Tj T*\n", line.replace('\\', "\\\\").replace('(', "\\(").replace(')', "\\)"))
    };
    let (heading, lines) = (show(heading), String::from_iter(text.lines().map(show)));
    let page = format!("BT 72 760 Td 16 TL /F1 20 Tf\n{heading}T* /F1 11 Tf\n{lines}ET");
    let contents = format!("<< /Length {} >>\nstream\n{page}\nendstream", page.len());
    let objects = [
        "<< /Type /Catalog /Pages 2 0 R >>",
        "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Resources << /Font << /F1 4 0 R >> >> /Contents 5 0 R >>",
        "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
        contents.as_str(),
    ];
    let (mut body, mut offsets) = ("%PDF-1.4\n".to_owned(), "0000000000 65535 f \n".to_owned());
    for (number, object) in (1..).zip(objects) {
        offsets += &format!("{:010} 00000 n \n", body.len());
        body += &format!("{number} 0 obj\n{object}\nendobj\n");
    }
    let (size, start) = (objects.len() + 1, body.len());
    format!(
        "{body}xref\n0 {size}\n{offsets}trailer\n<< /Size {size} /Root 1 0 R >>\nstartxref\n{start}\n%%EOF\n"
    )
}

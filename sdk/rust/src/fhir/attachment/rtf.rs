//! The text of an RTF document.

use std::collections::BTreeMap;

use encoding_rs::{Encoding, WINDOWS_1252};

use crate::fhir::tables::{RTF_DEPTH_MAX, RTF_SKIPPED};

/// The settings of a group.
#[derive(Clone, Copy)]
struct Group {
    is_skipped: bool,
    is_struck: bool,
    /// How many characters follow a Unicode character, for readers that do not know Unicode.
    fallbacks: usize,
    font: i32,
}

struct Reader {
    text: Vec<u16>,
    /// Whether the text so far ends inside the brackets around struck-out words.
    is_in_brackets: bool,
    /// Bytes that are not decoded yet. In some code pages a character has two.
    pending: Vec<u8>,
    group: Group,
    outer: Vec<Group>,
    to_drop: usize,
    code_page: &'static Encoding,
    fonts: BTreeMap<i32, &'static Encoding>,
}

pub(super) fn text(mut rest: &[u8]) -> String {
    let mut reader = Reader {
        text: Vec::new(),
        is_in_brackets: false,
        pending: Vec::new(),
        group: Group { is_skipped: false, is_struck: false, fallbacks: 1, font: 0 },
        outer: Vec::new(),
        to_drop: 0,
        code_page: WINDOWS_1252,
        fonts: BTreeMap::new(),
    };
    while let [byte, after @ ..] = rest {
        rest = after;
        match byte {
            b'\\' => rest = reader.control(rest),
            b'{' if reader.outer.len() < RTF_DEPTH_MAX => reader.outer.push(reader.group),
            b'}' => {
                reader.flush();
                reader.group = reader.outer.pop().unwrap_or(reader.group);
                reader.to_drop = 0;
            }
            b'{' | b'\r' | b'\n' | 0 => {}
            _ => reader.byte(*byte),
        }
    }
    reader.flush();
    reader.set_brackets(false);
    String::from_utf16_lossy(&reader.text).trim().to_owned()
}

impl Reader {
    /// Reads what follows a backslash, and returns the rest.
    fn control<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        let (word, rest) = split(bytes, u8::is_ascii_alphabetic);
        if word.is_empty() {
            return self.symbol(bytes);
        }
        let sign = usize::from(rest.starts_with(b"-"));
        let length = sign + split(&rest[sign..], u8::is_ascii_digit).0.len();
        let number = String::from_utf8_lossy(&rest[..length]).parse().unwrap_or(1);
        let rest = rest[length..].strip_prefix(b" ").unwrap_or_else(|| &rest[length..]);
        if word == b"bin" {
            return rest.get(usize::try_from(number).unwrap_or(0)..).unwrap_or_default();
        }
        self.word(&String::from_utf8_lossy(word), number);
        rest
    }

    fn symbol<'a>(&mut self, bytes: &'a [u8]) -> &'a [u8] {
        match bytes {
            [b'\'', high, low, rest @ ..] => {
                hex::decode([*high, *low]).into_iter().flatten().for_each(|it| self.byte(it));
                return rest;
            }
            [b'*', ..] => {
                self.flush();
                self.group.is_skipped = true;
            }
            [byte @ (b'\\' | b'{' | b'}'), ..] => self.byte(*byte),
            [b'\r' | b'\n', ..] => self.byte(b'\n'),
            [b'~', ..] => self.byte(b' '),
            [b'_', ..] => self.byte(b'-'),
            _ => {}
        }
        bytes.get(1..).unwrap_or_default()
    }

    fn word(&mut self, word: &str, number: i32) {
        self.flush();
        match word {
            "par" | "line" | "row" | "sect" | "page" => self.push("\n"),
            "tab" | "cell" | "nestcell" => self.push("\t"),
            "emdash" | "endash" => self.push("-"),
            "emspace" | "enspace" | "bullet" => self.push(" "),
            "lquote" | "rquote" => self.push("'"),
            "ldblquote" | "rdblquote" => self.push("\""),
            "super" if number != 0 => self.push("^"),
            "u" => {
                // The number is a signed UTF-16 code unit.
                if !self.group.is_skipped {
                    self.write(&[number as u16]);
                }
                self.to_drop = self.group.fallbacks;
            }
            "strike" | "striked" => self.group.is_struck = number != 0,
            "plain" => self.group.is_struck = false,
            "uc" => self.group.fallbacks = usize::try_from(number).unwrap_or(1),
            "f" => self.group.font = number,
            "ansicpg" => self.code_page = code_page(number).unwrap_or(WINDOWS_1252),
            "fcharset" => self.fonts.extend(character_set(number).map(|it| (self.group.font, it))),
            _ if RTF_SKIPPED.contains(&word) => self.group.is_skipped = number != 0,
            _ => {}
        }
    }

    fn byte(&mut self, byte: u8) {
        if self.to_drop > 0 {
            self.to_drop -= 1;
        } else if !self.group.is_skipped {
            self.pending.push(byte);
        }
    }

    fn push(&mut self, text: &str) {
        if !self.group.is_skipped {
            self.write(&Vec::from_iter(text.encode_utf16()));
        }
    }

    fn flush(&mut self) {
        let encoding = self.fonts.get(&self.group.font).unwrap_or(&self.code_page);
        let decoded = encoding.decode_without_bom_handling(&self.pending).0;
        self.write(&Vec::from_iter(decoded.encode_utf16()));
        self.pending.clear();
    }

    fn write(&mut self, units: &[u16]) {
        if !units.is_empty() {
            self.set_brackets(self.group.is_struck);
            self.text.extend(units);
        }
    }

    fn set_brackets(&mut self, is_open: bool) {
        if is_open != self.is_in_brackets {
            self.text.extend(if is_open { "[struck out: " } else { "]" }.encode_utf16());
        }
        self.is_in_brackets = is_open;
    }
}

fn split(bytes: &[u8], is_part: impl Fn(&u8) -> bool) -> (&[u8], &[u8]) {
    bytes.split_at(bytes.iter().position(|it| !is_part(it)).unwrap_or(bytes.len()))
}

fn code_page(number: i32) -> Option<&'static Encoding> {
    match number {
        932 => Some(encoding_rs::SHIFT_JIS),
        936 => Some(encoding_rs::GBK),
        949 => Some(encoding_rs::EUC_KR),
        950 => Some(encoding_rs::BIG5),
        65001 => Some(encoding_rs::UTF_8),
        _ => Encoding::for_label(format!("windows-{number}").as_bytes()),
    }
}

/// The code page of a font's character set, if it differs from the document's.
fn character_set(number: i32) -> Option<&'static Encoding> {
    code_page(match number {
        128 => 932,
        129 => 949,
        134 => 936,
        136 => 950,
        161 => 1253,
        162 => 1254,
        163 => 1258,
        177 => 1255,
        178 => 1256,
        186 => 1257,
        204 => 1251,
        222 => 874,
        238 => 1250,
        _ => return None,
    })
}

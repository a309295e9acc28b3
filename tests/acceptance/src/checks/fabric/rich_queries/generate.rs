//! Random documents, indexes and queries. They draw on few values, so that most queries have results.
//!
//! The cases listed under "Differences" in `docs/guides/rich-queries.md` are not generated.

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::Documents;

const KEYS: usize = 100;
const UNUSUAL_KEYS: [&str; 8] = ["K1", "k", "é", "z z", "日本", "😀", "\0ward\0a\0", "\0ward\0B\0"];
const NOT_OBJECTS: [&str; 5] = ["\0", "plain text", "[1,2]", "null", r#"{"age":"#];
/// Fields that most documents have.
const COMMON: [&str; 6] = ["kind", "age", "name", "any", "home.city", "tags"];
const RARE: [&str; 9] =
    ["visits", "home", "home.floor", "tags.0", "visits.1.age", "any.a", r"a\.b", "größe", "absent"];
/// Separated by `|`. Some differ only in case, accents, composition or ignorable characters.
const TEXTS: &str = "|a|A|aa|Ab|ab|a b|a-b|a_b|a.b|a\u{1}b|ab\n|a\nb|b|B|z|10|9|$x|~|[x]|é|e\u{301}|E|ä|ß|ss|Ø|ı|İ|ﬁ|fi|\
                     Müller|Muller|O'Neil|Nguyễn|Ω|я|Й|שלום|علي|हिंदी|ไทย|日本|か|カ|한|😀|\u{fff0}|\u{ffff}";
/// Separated by spaces.
const PATTERNS: &str = r"^a b$ (?i)^ab?$ ^.$ ^..$ [a-z]{2} ^\d+$ é|ß [äü] a\.b a\sb ^(?!a) (.)\1 (?<=a)b (?m)^b$ (?s)a.b b$|^z ^[^a-z]*$ [[:digit:]] [\[~] []$] \Qa.b\E a\hb b\Z M.+?r .* a\-b [a\-z]b";
const ORDERINGS: [&str; 4] = ["$lt", "$lte", "$gte", "$gt"];
const TYPES: [&str; 7] = ["null", "boolean", "number", "string", "array", "object", "date"];

/// A query, and its page size or 0.
pub(super) struct Case {
    pub(super) query: Value,
    pub(super) page_size: usize,
}

pub(super) struct Generator {
    random: StdRng,
    /// The fields of the current indexes.
    indexes: Vec<Vec<&'static str>>,
}

impl Generator {
    pub(super) fn new(seed: u64) -> Self {
        Self { random: StdRng::seed_from_u64(seed), indexes: Vec::new() }
    }

    /// New values for most keys, and some deletions.
    pub(super) fn changes(&mut self) -> Documents {
        let keys = (0..KEYS).map(key).chain(UNUSUAL_KEYS.map(str::to_owned));
        let change = |key| match self.below(20) {
            0..4 => None,
            4..6 => Some((key, String::new())),
            6 => Some((key, self.pick(&NOT_OBJECTS).to_owned())),
            _ => Some((key, self.document().to_string())),
        };
        keys.filter_map(change).collect()
    }

    /// The definitions of `count` new indexes, at which later queries aim.
    pub(super) fn replace_indexes(&mut self, count: usize) -> Vec<Value> {
        self.indexes.clear();
        let definition = |number| {
            let length = self.pick(&[1, 1, 2, 2, 3]);
            let fields: Vec<_> = COMMON.sample(&mut self.random, length).copied().collect();
            let mut index = json!({"fields": self.directed(&fields)});
            if self.chance(15) {
                index["partial_filter_selector"] = json!({"age": self.ordering("age")});
            }
            self.indexes.push(fields);
            let [design, name] = index_names(number);
            json!({"index": index, "ddoc": design, "name": name, "type": "json"})
        };
        (0..count).map(definition).collect()
    }

    pub(super) fn case(&mut self) -> Case {
        let mut query = match self.below(100) {
            0..3 => self.invalid(),
            3..8 => self.by_key(),
            8 => json!({"selector": {}}),
            9 => json!({"selector": self.selector(1), "sort": [self.field()]}),
            10..50 if !self.indexes.is_empty() => self.for_index(),
            _ => json!({"selector": self.selector(3)}),
        };
        if self.chance(30) {
            let fields = ["_id", "name", "any", "home", "home.city", "tags.0", r"a\.b", "absent"];
            query["fields"] = self.list(3, |it| json!(it.pick(&fields)));
        }
        for (option, percent, most) in [("limit", 30, 20), ("skip", 10, 4)] {
            if self.chance(percent) {
                query[option] = json!(1 + self.below(most));
            }
        }
        Case { query, page_size: if self.chance(25) { 1 + self.below(10) } else { 0 } }
    }

    fn document(&mut self) -> Value {
        let mut document = json!({});
        for field in ["kind", "age", "name", "any", "home", "tags", "visits", "a.b", "größe"] {
            if self.chance(90) {
                document[field] = self.value(field);
            }
        }
        if self.chance(10) {
            document["age"] = json!(self.below(9) as f64);
        }
        document
    }

    /// Usually a value of the kind that the field holds.
    fn value(&mut self, field: &str) -> Value {
        match field {
            _ if self.chance(5) => self.anything(2),
            "kind" => json!(self.pick(&["patient", "Patient", "visit"])),
            "age" | "home.floor" | "visits.1.age" | "größe" => json!(self.below(12) as i64 - 3),
            "name" | "home.city" => json!(self.word(TEXTS, '|')),
            "tags.0" => json!(self.pick(&["a", "A", "b", "é", "e\u{301}"])),
            "tags" => self.list(3, |it| it.value("tags.0")),
            "home" if self.chance(30) => json!({"city": self.value("name")}),
            "home" => json!({"city": self.value("name"), "floor": self.value("age")}),
            "visits" => {
                self.list(3, |it| json!({"age": it.value("age"), "kind": it.value("kind")}))
            }
            _ => self.anything(2),
        }
    }

    fn anything(&mut self, depth: usize) -> Value {
        match self.below(if depth == 0 { 6 } else { 8 }) {
            0 => Value::Null,
            1 => json!(self.chance(50)),
            2 => json!(self.pick(&[0_i64, 1, 2, -1, 1_700_000_000_000])),
            3 => json!(self.pick(&[0.5, -0.5, 1.25, 1e-7, 1e22, -1e22])),
            4 | 5 => json!(self.word(TEXTS, '|')),
            6 => self.list(2, |it| it.anything(depth - 1)),
            _ => (0..self.below(3))
                .map(|_| (self.pick(&["a", "B"]), self.anything(depth - 1)))
                .collect(),
        }
    }

    fn selector(&mut self, depth: usize) -> Value {
        match self.below(if depth == 0 { 7 } else { 12 }) {
            0..5 => Value::from_iter([self.member()]),
            5 => Value::from_iter([self.member(), self.member()]),
            6 => json!({"home": {"city": self.condition("name")}}),
            7 => json!({"$not": self.selector(depth - 1)}),
            _ => {
                let operator = self.pick(&["$and", "$or", "$or", "$nor"]);
                json!({operator: self.list(3, |it| it.selector(depth - 1))})
            }
        }
    }

    fn member(&mut self) -> (&'static str, Value) {
        let field = self.field();
        (field, self.condition(field))
    }

    fn condition(&mut self, field: &str) -> Value {
        let element = if field == "tags" { "tags.0" } else { field };
        match self.below(16) {
            0 => self.value(field),
            1 | 2 => json!({self.pick(&["$eq", "$ne"]): self.value(field)}),
            3..6 => self.ordering(field),
            6 => json!({"$gte": self.value(field), "$lt": self.value(field)}),
            7 | 8 => json!({self.pick(&["$in", "$nin"]): self.list(4, |it| it.value(element))}),
            9 => json!({"$exists": self.chance(60)}),
            10 => json!({"$type": self.pick(&TYPES)}),
            11 => json!({"$not": {"$and": [self.condition(field)]}}),
            12 => json!({"$or": [self.condition(field), self.condition(field)]}),
            _ => self.typed_condition(field),
        }
    }

    fn typed_condition(&mut self, field: &str) -> Value {
        let quantifier = self.pick(&["$elemMatch", "$allMatch"]);
        match (field, self.below(3)) {
            ("age" | "größe", _) => {
                json!({"$mod": [self.pick(&[2, 3, -2]), self.pick(&[0, 1, -1])]})
            }
            ("name" | "home.city" | "tags.0", _) => json!({"$regex": self.word(PATTERNS, ' ')}),
            ("tags", 0) => json!({"$size": self.below(4)}),
            ("tags", 1) => json!({"$all": self.list(2, |it| it.value("tags.0"))}),
            ("tags", _) => json!({quantifier: {"$and": [self.condition("tags.0")]}}),
            ("visits", 0) => json!({quantifier: {"$not": {"absent": self.condition("age")}}}),
            ("visits", _) => {
                json!({quantifier: {"age": self.condition("age"), "kind": self.ordering("kind")}})
            }
            ("home", _) => json!({"$keyMapMatch": self.ordering("name")}),
            _ => {
                let other = self.pick(&["age", "name", "tags", "home"]);
                self.typed_condition(other)
            }
        }
    }

    fn ordering(&mut self, field: &str) -> Value {
        json!({self.pick(&ORDERINGS): self.value(field)})
    }

    /// Fixes the first fields of an index, and may sort by the next ones.
    fn for_index(&mut self) -> Value {
        let number = self.below(self.indexes.len());
        let fields = self.indexes[number].clone();
        let fixed = self.below(fields.len().min(2));
        let mut query = json!({"selector": {}});
        for (at, field) in fields.iter().enumerate() {
            query["selector"][field] = match self.below(10) {
                _ if at < fixed => json!({"$eq": self.value(field)}),
                0 => continue,
                1..4 => json!({"$gt": null}),
                4..8 => self.ordering(field),
                _ => self.condition(field),
            };
        }
        if self.chance(60) {
            let (first, last) = (self.below(fixed + 1), fixed + self.below(fields.len() - fixed));
            query["sort"] = self.directed(&fields[first..=last]);
        }
        if self.chance(40) {
            let [design, name] = index_names(if self.chance(80) { number } else { number + 1 });
            let forms = json!([
                design,
                [design, name],
                [format!("_design/{design}")],
                format!("{design}/{name}")
            ]);
            query["use_index"] = forms[self.below(4)].clone();
        }
        query
    }

    fn by_key(&mut self) -> Value {
        let (a, b) = (key(self.below(KEYS)), key(self.below(KEYS)));
        let conditions = json!([
            a, {self.pick(&ORDERINGS): a}, {"$gt": a, "$lte": b}, {"$gt": null}, {"$in": [a, b]}, {"$regex": "^k0[1-3]|ward"},
        ]);
        let mut query = json!({"selector": {"_id": conditions[self.below(6)]}});
        if self.chance(40) {
            query["selector"]["$and"] = json!([self.selector(0)]);
        }
        if self.chance(40) {
            query["sort"] = self.directed(&["_id"]);
        }
        query
    }

    /// Mostly invalid: an operator or an option gets an arbitrary argument.
    fn invalid(&mut self) -> Value {
        const OPERATORS: &str = "$and $or $nor $not $in $nin $all $exists $type $size $elemMatch $allMatch $keyMapMatch $where $like";
        let argument = self.anything(0);
        match self.below(8) {
            0 => json!({"selector": argument}),
            1 => json!({"selector": {"$gt": argument}}),
            2 => {
                json!({"selector": {}, self.word("sort fields skip use_index bookmark order", ' '): argument})
            }
            3 => json!({"selector": {"name": {"$regex": self.pick(&["(", "[a", "*a", "a\\"])}}}),
            4 => json!({"selector": {}, "sort": [{"age": self.pick(&["desc", "up"])}, "name"]}),
            5 => json!({"selector": {"age": {"$mod": [2, argument]}}}),
            _ => json!({"selector": {self.field(): {self.word(OPERATORS, ' '): argument}}}),
        }
    }

    fn directed(&mut self, fields: &[&str]) -> Value {
        match self.pick(&[None, Some("asc"), Some("desc"), Some("desc")]) {
            None => json!(fields),
            Some(direction) => fields.iter().map(|field| json!({*field: direction})).collect(),
        }
    }

    fn field(&mut self) -> &'static str {
        if self.chance(70) { self.pick(&COMMON) } else { self.pick(&RARE) }
    }

    fn list(&mut self, longest: usize, item: impl Fn(&mut Self) -> Value) -> Value {
        let length = if self.chance(5) { 0 } else { 1 + self.below(longest) };
        (0..length).map(|_| item(self)).collect()
    }

    fn word(&mut self, words: &'static str, separator: char) -> &'static str {
        self.pick(&words.split(separator).collect::<Vec<_>>())
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }

    fn chance(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    fn below(&mut self, end: usize) -> usize {
        self.random.random_range(0..end)
    }
}

fn key(number: usize) -> String {
    format!("k{number:03}")
}

/// Indexes share design documents, so that both names matter for the choice.
fn index_names(number: usize) -> [String; 2] {
    [format!("design{}", number % 4), format!("index{number}")]
}

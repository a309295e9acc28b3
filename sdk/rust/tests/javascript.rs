//! The JavaScript SDK against this one: what either seals the other opens, and what is derived is the same bytes.

#![allow(clippy::unwrap_used)]

use std::io::Write;
use std::process::{Command, Stdio};

use carecord_proto::carecord::vault::Wrap;
use carecord_proto::testdata::{self, Flips};
use carecord_sdk::card::Card;
use carecord_sdk::keys::{Keys, Words};
use carecord_sdk::seal::{self, Binding, DataKey, SEGMENT_BYTES};
use carecord_sdk::wrap;
use carecord_sealing::custody::{Of, Receiver, open_share, release_share, seal_shares};
use data_encoding::BASE64;
use serde_json::{Value, json};

const CASES: usize = 1_000;
/// The first cases have contents at the edges of segments and of content ids.
const LENGTHS: [usize; 8] =
    [0, 1, SEGMENT_BYTES - 1, SEGMENT_BYTES, SEGMENT_BYTES + 1, 1 << 20, (1 << 20) + 1, 2_000_000];
const LETTERS: [char; 8] = ['a', ' ', '"', '\\', 'ß', 'ש', '<', '🩺'];
const TRANSACTION: &str = "the committed records:Open";

struct Case {
    words: Words,
    keys: Keys,
    key: DataKey,
    id: String,
    version: u64,
    keepers: usize,
    content: Vec<u8>,
    card: Card,
}

impl Case {
    fn new(number: usize, flips: &mut Flips) -> Self {
        let length = LENGTHS.get(number).copied().unwrap_or_else(|| flips.below(300));
        let title = (0..flips.below(200))
            .map(|_| LETTERS[flips.below(LETTERS.len())])
            .chain(['.'])
            .collect();
        let (words, date) =
            (Words::random().unwrap(), (number % 2 == 1).then(|| "2024-02-29".to_owned()));
        Self {
            keys: Keys::new(words.seed("")),
            key: DataKey::random().unwrap(),
            id: carecord_sdk::health::random_id().unwrap().to_string(),
            version: 1 + flips.below(1_000) as u64,
            keepers: 2 + flips.below(3),
            content: (0..length).map(|_| flips.below(256) as u8).collect(),
            card: Card::new(title, None, date, None).unwrap(),
            words,
        }
    }

    fn binding(&self) -> Binding<'_> {
        Binding { record_id: &self.id, version: self.version }
    }

    /// What JavaScript is given, and what it has to make of it.
    fn exchange(&self) -> (Value, Value) {
        let own = self.keys.encryption_of(self.version as u32);
        let kid = carecord_health::keys::kid(wrap::SUITE, own.public()).to_string();
        let whole = wrap::wrap(&self.key, "key", self.binding(), &kid, own.public()).unwrap();
        let (of, to) = (
            Of { binding: self.binding(), data_key_id: "key" },
            Receiver { kid: &kid, public: own.public() },
        );
        let stored = seal_shares(self.key.as_bytes(), of, 3, &[(1, to), (3, to)]).unwrap();
        let release =
            |it| release_share(&open_share(it, of, &own).unwrap(), of, to, TRANSACTION).unwrap();
        let (shares, key) =
            (wrap::in_shares(&whole, &self.key, self.keepers), BASE64.encode(self.key.as_bytes()));
        let given = json!({
            "words": *self.words.to_text(), "record": {"id": self.id, "version": self.version, "dataKey": "key"},
            "shares": wraps(&shares), "released": wraps(&Vec::from_iter(stored.iter().map(release))), "txId": TRANSACTION,
            "sealed": BASE64.encode(&seal::seal(&self.key, self.binding(), &self.content).unwrap()),
            "card": BASE64.encode(&self.card.seal(&self.key, self.binding()).unwrap()),
        });
        let expected = json!({
            "point": hex::encode(self.keys.signature_public().unwrap()), "kid": kid, "unwrapped": key, "joined": key,
            "cid": carecord_proto::content::id(&self.content), "card": self.card,
            "shares": wraps(&shares), "stored": wraps(&stored),
        });
        (given, expected)
    }

    fn opens(&self, sealed: &Value) {
        let bytes = |name: &str| BASE64.decode(sealed[name].as_str().unwrap().as_bytes()).unwrap();
        assert_eq!(seal::open(&self.key, self.binding(), &bytes("content")).unwrap(), self.content);
        assert_eq!(
            Card::open(self.key.as_bytes(), self.binding(), &bytes("card")).unwrap(),
            self.card
        );
        let spki = bytes("spki");
        carecord_health::keys::verify_signature(&spki, self.id.as_bytes(), &bytes("signature"))
            .unwrap();
    }
}

fn wraps(all: &[Wrap]) -> Vec<Value> {
    let told = |it: &Wrap| json!({"recipientKid": it.recipient_kid, "share": it.share, "enc": BASE64.encode(&it.enc), "ciphertext": BASE64.encode(&it.ciphertext)});
    all.iter().map(told).collect()
}

/// Nothing without Node.
fn answers(given: &[Value]) -> Option<Vec<Value>> {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../javascript/test/answer.js");
    let mut node = Command::new("node")
        .arg(script)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .ok()?;
    node.stdin.take().unwrap().write_all(&serde_json::to_vec(given).unwrap()).unwrap();
    Some(serde_json::from_slice(&node.wait_with_output().unwrap().stdout).unwrap())
}

#[test]
fn javascript_opens_what_rust_seals_and_back_in_every_format() {
    let mut flips = Flips::new(23);
    let cases = Vec::from_iter((0..CASES).map(|number| Case::new(number, &mut flips)));
    let (given, expected): (Vec<_>, Vec<_>) = cases.iter().map(Case::exchange).unzip();
    let Some(answers) = answers(&given) else {
        return testdata::skipped("the JavaScript SDK's vectors (needs Node.js 26)");
    };
    assert_eq!(answers.len(), CASES);
    for ((case, expected), answer) in cases.iter().zip(expected).zip(answers) {
        assert_eq!(answer["made"], expected);
        case.opens(&answer["sealed"]);
    }
    println!("{CASES} cases");
}

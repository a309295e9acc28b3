//! Changes one field of a protobuf message, however deep, without knowing the message's type.

use prost::encoding::{
    DecodeContext, WireType, decode_key, decode_varint, encode_key, encode_varint, skip_field,
};

use super::{Mutation, Shape};

pub(super) fn change(mutation: &mut Mutation, mut message: &[u8]) -> Option<Vec<u8>> {
    let mut fields = Vec::new();
    while !message.is_empty() {
        let start = message;
        let (number, kind) = decode_key(&mut message).ok()?;
        skip_field(kind, number, &mut message, DecodeContext::default()).ok()?;
        fields.push(start[..start.len() - message.len()].to_vec());
    }
    mutation.one_of(fields, change_field)
}

fn change_field(mutation: &mut Mutation, mut field: &[u8]) -> Option<Vec<u8>> {
    let (number, kind) = decode_key(&mut field).ok()?;
    let value = decode_varint(&mut field).ok()?;
    let mut changed = Vec::new();
    encode_key(number, kind, &mut changed);
    match kind {
        WireType::Varint => {
            let values = [mutation.edge(), value.wrapping_add(1), value.wrapping_sub(1)];
            encode_varint(values[mutation.below(values.len())], &mut changed);
        }
        WireType::LengthDelimited => {
            let shaped = change(mutation, field).or_else(|| mutation.of(Shape::Json, field));
            let content = shaped.unwrap_or_else(|| mutation.blindly(field));
            encode_varint(content.len() as u64, &mut changed);
            changed.extend(content);
        }
        _ => return None,
    }
    Some(changed)
}

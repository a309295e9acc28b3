//! The discrete Laplace distribution, drawn exactly with whole numbers (Canonne, Kamath and Steinke, 2020): a float's last bits would tell
//! what the noise was added to.

use super::stream::Stream;

/// A whole number `x`, with a probability in proportion to `exp(-|x| * over / under)`.
pub(super) fn laplace(stream: &mut Stream<'_>, (over, under): (u64, u64)) -> i64 {
    loop {
        let part = stream.below(under);
        if !decays(stream, (part, under)) {
            continue;
        }
        let wholes = (0..).take_while(|_| decays(stream, (1, 1))).count() as u64;
        let size = ((part + under * wholes) / over) as i64;
        match stream.below(2) {
            0 => return size,
            _ if size > 0 => return -size,
            _ => {}
        }
    }
}

/// True with the probability `exp(-over / under)`, for a fraction of at most 1.
fn decays(stream: &mut Stream<'_>, (over, under): (u64, u64)) -> bool {
    (1..).take_while(|step| stream.below(under * step) < over).count() % 2 == 0
}

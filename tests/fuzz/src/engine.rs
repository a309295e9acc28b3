//! What libFuzzer needs of a target beside running it: files to begin with, and changes in its own buffer.

use std::path::Path;

use crate::Target;

/// libFuzzer's own change of the first so many bytes of a buffer, up to a length; it returns the new length.
pub type Blind = fn(&mut [u8], usize, usize) -> usize;

/// Writes the target's seeds into the folder that `CARECORD_FUZZ_SEEDS` names, if it names one.
pub fn sow(target: &Target) {
    let Some(folder) = std::env::var_os("CARECORD_FUZZ_SEEDS") else { return };
    for (place, seed) in target.seeds().iter().enumerate() {
        eprintln!("seed {place}: {}", target.run(seed).unwrap_or("refused"));
        let file = Path::new(&folder).join(format!("seed-{place}"));
        std::fs::write(file, seed).expect("the folder for seeds can be written");
    }
}

/// Changes the first `size` bytes of the buffer into at most `max`, and returns how many.
pub fn mutate(
    target: &Target,
    buffer: &mut [u8],
    (size, max): (usize, usize),
    seed: u32,
    blind: Blind,
) -> usize {
    let changed =
        target.mutate(&buffer[..size], seed, blind).filter(|changed| changed.len() <= max);
    let Some(changed) = changed else { return blind(buffer, size, max) };
    buffer[..changed.len()].copy_from_slice(&changed);
    changed.len()
}

//! Joins libFuzzer to a target of `tests/fuzz`, where all the code is.

/// The whole program for the target of this name.
#[macro_export]
macro_rules! fuzzer {
    ($name:ident) => {
        use carecord_fuzz::{engine, targets::$name::TARGET};

        libfuzzer_sys::fuzz_target!(init: engine::sow(&TARGET), |input: &[u8]| {
            TARGET.run(input);
        });

        libfuzzer_sys::fuzz_mutator!(|buffer: &mut [u8], size: usize, max: usize, seed: u32| {
            engine::mutate(&TARGET, buffer, (size, max), seed, libfuzzer_sys::fuzzer_mutate)
        });
    };
}

//! The `carecord` binary.

use std::process::ExitCode;

#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    if let Some(revision) = option_env!("CARECORD_REVISION").filter(|it| !it.is_empty()) {
        carecord::version::built_from(revision);
    }
    carecord::cli::main()
}

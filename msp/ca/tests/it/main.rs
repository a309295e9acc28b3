//! What the CA issues is what an MSP accepts, in the folders where tools look for it.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should fail")]

mod certificates;
mod folders;
mod openssl;
mod rotation;
mod service;
mod support;

/// The service's own allocator, for the test of equal times: under another one it can depend on what else lies on the
/// heap whether the memory of a hash goes back to the system after each try, and that is some milliseconds.
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

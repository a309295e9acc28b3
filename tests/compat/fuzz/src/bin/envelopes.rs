#![no_main]

carecord_fuzzers::fuzzer!(envelopes);

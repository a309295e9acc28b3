#![no_main]

carecord_fuzzers::fuzzer!(http_forms);

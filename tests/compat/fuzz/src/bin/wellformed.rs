#![no_main]

carecord_fuzzers::fuzzer!(wellformed);

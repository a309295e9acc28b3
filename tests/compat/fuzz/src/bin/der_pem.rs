#![no_main]

carecord_fuzzers::fuzzer!(der_pem);

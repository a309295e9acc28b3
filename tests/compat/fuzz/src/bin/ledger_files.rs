#![no_main]

carecord_fuzzers::fuzzer!(ledger_files);

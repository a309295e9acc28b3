# Everything a person runs. Recipes source scripts/env.sh: builds go to a cache outside the checkout, so that a
# second clone does not compile the world again.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.SILENT:
.DEFAULT_GOAL := help

## demo: bring up a network of seven processes and run the main job on it
demo:
	echo "[1/3] system packages and RocksDB (the first time: about 5 minutes on two cores)" >&2
	scripts/setup.sh
	scripts/rocksdb.sh
	. scripts/env.sh
	echo "[2/3] building carecord (the first time: about 10 minutes on two cores)" >&2
	CARECORD_REVISION=$$(revision) cargo build --profile demo --locked -p carecord
	mkdir -p "$$CARECORD_CACHE/bin"
	ln -f "$$CARGO_TARGET_DIR/demo/carecord" "$$CARECORD_CACHE/bin/carecord"
	echo "[3/3] running the demo (under a minute)" >&2
	"$$CARECORD_CACHE/bin/carecord" demo $(ARGS)

## release: the program for servers, optimised for speed (half an hour the first time)
release:
	scripts/setup.sh
	scripts/release.sh
	. scripts/env.sh
	echo "$$CARECORD_CACHE/dist/carecord"

## deb: that program as a Debian package, with systemd's units, manual pages and completions
deb: release setup
	. scripts/env.sh
	cargo build --profile demo --locked -p carecord-pack
	ln -f "$$CARGO_TARGET_DIR/demo/carecord-pack" "$$CARECORD_CACHE/dist"
	scripts/deb.sh "$$CARECORD_CACHE/dist/carecord" "$$CARECORD_CACHE/dist/carecord.deb"

## image: that program as an OCI image; needs no container engine
image: release
	scripts/setup.sh image
	. scripts/env.sh
	scripts/image.sh "$$CARECORD_CACHE/dist/carecord" "$$CARECORD_CACHE/dist/carecord.oci.tar"

## test: all tests; fetches the outside test data that package registries have, and lists the tests that lack other data
test: setup
	scripts/setup.sh test
	. scripts/env.sh
	scripts/test.sh

## acceptance: every claim as a named check: GROUP=network or ONLY=name, SCALE=0.1 for shorter runs, BUILD=debug, demo or release
acceptance: setup
	scripts/setup.sh acceptance
	scripts/acceptance.sh

## compat: compare the public interfaces with each release: ONLY=rust, javascript or python; PLANTED=1 shows that it can fail
compat:
	scripts/setup.sh compat
	scripts/semver.sh $(ONLY)

## reference: regenerate the Rust, JavaScript and Python bindings, and the pages under docs/reference
reference: setup
	. scripts/env.sh
	with_node
	# Naming the generator's test builds it without the SDK, and with the features that `make test` uses.
	cargo build --workspace --locked --test bindings
	"$$CARGO_TARGET_DIR/debug/carecord-bindings" write sdk/rust/src/health
	"$$CARGO_TARGET_DIR/debug/carecord-bindings" metadata | node sdk/javascript/scripts/generate.js
	build_debug_programs
	"$$CARGO_TARGET_DIR/debug/carecord-manual" write

## fuzz: every parser under libFuzzer, 10 minutes each: ONLY=name, MINUTES=1 for shorter runs
fuzz: setup
	scripts/fuzz.sh $(ONLY)

## lint: formatting, clippy, and the linter and types of JavaScript; warnings are errors
lint: setup
	scripts/setup.sh lint
	. scripts/env.sh
	cargo fmt --all -- --check
	cargo fmt --manifest-path tests/compat/fuzz/Cargo.toml -- --check
	shellcheck --external-sources --shell=bash scripts/{acceptance,couchdb,deb,image,insurers,javascript,kubernetes,profile-fits,python,released,semver,test-data}.sh network/pack/debian/DEBIAN/p* tests/acceptance/checks/deployment/*.sh
	scripts/javascript.sh lint
	scripts/python.sh lint
	cargo clippy --workspace --all-targets --locked -- -D warnings

## setup: what a bare Debian machine lacks, and RocksDB built once into the cache
setup:
	scripts/setup.sh
	scripts/rocksdb.sh

help:
	@sed -n 's/^## //p' Makefile

.PHONY: demo release deb image test acceptance compat reference fuzz lint setup help

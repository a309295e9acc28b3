# Everything a person runs. Recipes source scripts/env.sh: builds go to a cache outside the checkout, so that a
# second clone does not compile the world again.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.SILENT:
.DEFAULT_GOAL := help

## demo: bring up a network of seven processes and run the main job on it; ARGS="--fhir DIR" uses your own FHIR files
demo: program
	. scripts/env.sh
	"$$CARECORD_CACHE/bin/carecord" demo --home-channels $(ARGS)

## portal: start the web portal on three synthetic patients, and print its address; ARGS="--dir DIR" chooses its directory
portal: program
	. scripts/env.sh
	"$$CARECORD_CACHE/bin/carecord" portal demo $(ARGS)
	command -v carecord >/dev/null || echo "To use the carecord command, first run: export PATH=\"$$CARECORD_CACHE/bin:\$$PATH\"" >&2

program:
	scripts/program.sh

## release: the program for servers, optimised for speed (about 45 minutes on two cores the first time)
release:
	scripts/setup.sh
	scripts/release.sh
	. scripts/env.sh
	echo "$$CARECORD_CACHE/dist/carecord"

## deb: that program as a Debian package, with systemd's units, manual pages and completions
deb: release setup
	. scripts/env.sh
	build --bin carecord-pack
	ln -f "$$CARGO_TARGET_DIR/debug/carecord-pack" "$$CARECORD_CACHE/dist"
	scripts/deb.sh "$$CARECORD_CACHE/dist/carecord" "$$CARECORD_CACHE/dist/carecord.deb"

## image: that program as an OCI image; needs no container engine
image: release
	scripts/setup.sh image
	. scripts/env.sh
	scripts/image.sh "$$CARECORD_CACHE/dist/carecord" "$$CARECORD_CACHE/dist/carecord.oci.tar"

## dist: every file of a release, with checksums: an archive of that program, its package and image, and the npm package and Python wheel
dist: deb
	scripts/setup.sh dist
	. scripts/env.sh
	scripts/dist.sh "$$CARECORD_CACHE/dist/carecord" "$$CARECORD_CACHE/dist/release"

## test: the quick tier, for every commit; ONLY=a,b runs the tests whose names contain a or b, and LIST=1 lists them
test:
	TIER=quick CARECORD_STATUS= scripts/acceptance.sh

## acceptance: the full tier; GROUP=network or ONLY=name runs a part, LIST=1 lists the checks, and TIER=measure measures speed and full sizes
acceptance:
	scripts/acceptance.sh

## compat: compare the public interfaces with each release: ONLY=rust, javascript or python; PLANTED=1 shows that it can fail
compat:
	scripts/setup.sh compat
	scripts/semver.sh $(ONLY)

## reference: regenerate the Rust, JavaScript and Python bindings, and the pages under docs/reference
reference: setup
	. scripts/env.sh
	with_node
	build --bin carecord-bindings
	"$$CARGO_TARGET_DIR/debug/carecord-bindings" write sdk/rust/src/health
	"$$CARGO_TARGET_DIR/debug/carecord-bindings" metadata | node sdk/javascript/scripts/generate.js
	build --bin carecord-manual
	"$$CARGO_TARGET_DIR/debug/carecord-manual" write

## docs: the manual as a site with navigation, search and diagrams, which opens without a server or a network
docs:
	scripts/docs.sh

## fuzz: every parser under libFuzzer, 10 minutes each: ONLY=name, MINUTES=1 for shorter runs
fuzz: setup
	scripts/fuzz.sh $(ONLY)

## lint: formatting, clippy, and the linter and types of JavaScript; warnings are errors
lint: setup
	scripts/setup.sh lint
	. scripts/env.sh
	cargo fmt --all -- --check
	cargo fmt --manifest-path tests/compat/fuzz/Cargo.toml -- --check
	cargo tree --locked --manifest-path tests/compat/fuzz/Cargo.toml >/dev/null
	shellcheck --external-sources --shell=bash scripts/{acceptance,archive,couchdb,deb,dist,docs,image,insurers,javascript,kubernetes,profile-fits,program,python,released,rocksdb,semver,test-data,workflows}.sh .ci/run network/pack/debian/DEBIAN/p* tests/acceptance/checks/{.,deployment,soak}/*.sh
	scripts/javascript.sh lint
	scripts/python.sh lint
	cargo clippy --workspace --all-targets --locked -- -D warnings

## setup: what a bare Debian machine lacks, and RocksDB built once into the cache
setup:
	scripts/setup.sh
	scripts/rocksdb.sh

help:
	@sed -n 's/^## //p' Makefile

.PHONY: demo portal program release deb image dist test acceptance compat reference docs fuzz lint setup help

//! What fuzzing has kept, run again: seeds, corpora, and the inputs that once showed a fault.

use std::collections::BTreeSet;
use std::fs;
use std::io::Read;
use std::path::Path;

use carecord_fuzz::{Target, targets};
use flate2::read::GzDecoder;

/// A name to find it by, and its bytes.
type Input = (String, Vec<u8>);

#[test]
fn every_way_into_a_parser_takes_one_of_its_seeds() {
    for target in targets::ALL {
        let seeds = target.seeds().into_iter().enumerate();
        let seeds: Vec<Input> =
            seeds.map(|(place, seed)| (format!("seed {place}"), seed)).collect();
        takes_by_every_way(target, &seeds);
    }
}

#[test]
fn the_corpora_show_no_fault_and_still_get_through_every_parser() {
    let mut replayed = 0;
    for target in targets::ALL {
        let corpus = corpus(target);
        takes_by_every_way(target, &corpus);
        replayed += corpus.len();
    }
    println!("{replayed} inputs of {} corpora replayed", targets::ALL.len());
}

#[test]
fn what_once_showed_a_fault_shows_none() {
    for file in fs::read_dir("findings").unwrap() {
        let name = file.unwrap().file_name().into_string().unwrap();
        let target = targets::ALL.into_iter().find(|target| name.starts_with(target.name));
        let bytes = fs::read(Path::new("findings").join(&name)).unwrap();
        run(target.expect("a finding's name begins with its target's"), &(name, bytes));
    }
}

#[test]
fn every_target_has_a_fuzzer_that_runs_it() {
    let manifest = fs::read_to_string("../compat/fuzz/Cargo.toml").unwrap();
    for Target { name, .. } in targets::ALL {
        let program = fs::read_to_string(format!("../compat/fuzz/src/bin/{name}.rs")).unwrap();
        assert!(program.contains(&format!("fuzzer!({name})")), "{name}");
        assert!(manifest.contains(&format!("name = \"{name}\"")), "{name}");
    }
}

/// Inputs that are all refused prove little.
fn takes_by_every_way(target: &Target, inputs: &[Input]) {
    let taken: BTreeSet<_> = inputs.iter().filter_map(|input| run(target, input)).collect();
    assert_eq!(taken, target.ways.iter().map(|way| way.name).collect(), "{}", target.name);
}

fn run(target: &Target, (name, bytes): &Input) -> Option<&'static str> {
    let outcome = std::panic::catch_unwind(|| target.run(bytes));
    outcome.unwrap_or_else(|_| panic!("target {} fails on {name}", target.name))
}

fn corpus(target: &Target) -> Vec<Input> {
    let read = || -> std::io::Result<_> {
        let file = fs::File::open(format!("corpus/{}.tar.gz", target.name))?;
        tar::Archive::new(GzDecoder::new(file)).entries()?.map(|entry| input(entry?)).collect()
    };
    read().unwrap_or_else(|why| panic!("corpus of {}: {why}", target.name))
}

fn input(mut entry: tar::Entry<'_, impl Read>) -> std::io::Result<Input> {
    let mut bytes = Vec::new();
    entry.read_to_end(&mut bytes)?;
    Ok((entry.path()?.display().to_string(), bytes))
}

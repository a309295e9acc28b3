//! Groups of things that share a key, directly or through others (union-find).

use std::collections::BTreeMap;

/// The groups and their members keep the order of `things`.
pub(super) fn connected<T>(things: Vec<T>, keys: impl Fn(&T) -> Vec<String>) -> Vec<Vec<T>> {
    let (mut leaders, mut first) = (Vec::from_iter(0..things.len()), BTreeMap::new());
    for (place, thing) in things.iter().enumerate() {
        for key in keys(thing) {
            let other = *first.entry(key).or_insert(place);
            let (one, other) = (leader(&mut leaders, place), leader(&mut leaders, other));
            leaders[one.max(other)] = one.min(other);
        }
    }
    let mut groups = BTreeMap::<usize, Vec<T>>::new();
    for (place, thing) in things.into_iter().enumerate() {
        groups.entry(leader(&mut leaders, place)).or_default().push(thing);
    }
    groups.into_values().collect()
}

fn leader(leaders: &mut [usize], mut place: usize) -> usize {
    while leaders[place] != place {
        leaders[place] = leaders[leaders[place]];
        place = leaders[place];
    }
    place
}

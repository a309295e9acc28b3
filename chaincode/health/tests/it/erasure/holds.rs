//! Legal holds that are repeated.

use carecord_health::records::{ALONE_SECONDS, HOLDS_MAX, LegalHold};

use super::{House, order};

const DAY: i64 = 86_400;

#[test]
fn one_organisation_holds_for_fourteen_days_in_ninety_however_often_it_tries() {
    let mut house = House::new();
    let (record, first) = (house.record(), order());
    let hold: LegalHold = house.town.ok(&house.admin_a, &["records:Hold", &record, &first]);
    house.not_erased(&record, "CR-CC-053");
    house.town.refused(&house.admin_a, &["records:Hold", &record, &first], "CR-CC-050");
    house.town.ledger.now += ALONE_SECONDS;
    for order in [first].into_iter().chain((0..2 * HOLDS_MAX).map(|_| order())) {
        for function in ["records:Hold", "records:ReleaseHold", "records:Hold"] {
            let _: LegalHold = house.town.ok(&house.admin_a, &[function, &record, &order]);
            assert_eq!(house.kept(&record).holds, []);
        }
    }
    house.town.ledger.now = hold.at + 90 * DAY;
    let hold: LegalHold = house.town.ok(&house.admin_a, &["records:Hold", &record, &order()]);
    assert_eq!(house.kept(&record).holds, [hold]);
    house.town.ledger.now += ALONE_SECONDS;
    house.erase(&record);
}

#[test]
fn a_mistyped_order_is_corrected_and_can_be_confirmed_late() {
    let mut house = House::new();
    let (record, mistyped, right) = (house.record(), order(), order());
    for (function, order) in
        [("records:Hold", &mistyped), ("records:ReleaseHold", &mistyped), ("records:Hold", &right)]
    {
        let _: LegalHold = house.town.ok(&house.admin_a, &[function, &record, order]);
    }
    house.not_erased(&record, "CR-CC-053");
    house.town.refused(&house.admin_b, &["records:Hold", &record, &mistyped], "CR-CC-030");
    house.town.ledger.now += ALONE_SECONDS;
    let _: LegalHold = house.town.ok(&house.admin_b, &["records:Hold", &record, &right]);
    house.not_erased(&record, "CR-CC-053");
}

#[test]
fn released_holds_make_room_and_active_ones_never_do() {
    let mut house = House::new();
    let (record, mut orders) = (house.record(), Vec::from_iter((0..HOLDS_MAX).map(|_| order())));
    let both = |house: &mut House, function, order: &str| {
        for admin in [&house.admin_a, &house.admin_b] {
            let _: LegalHold = house.town.ok(admin, &[function, &record, order]);
        }
    };
    orders.iter().for_each(|it| both(&mut house, "records:Hold", it));
    house.town.refused(&house.admin_a, &["records:Hold", &record, &order()], "CR-CC-060");
    for next in [orders[3].clone(), order(), order()] {
        both(&mut house, "records:ReleaseHold", &orders[3]);
        both(&mut house, "records:Hold", &next);
        orders[3] = next;
    }
    orders.sort();
    assert_eq!(
        Vec::from_iter(house.kept(&record).holds.iter().map(|it| it.order.to_string())),
        orders
    );
}

#[test]
fn holding_again_takes_a_release_back() {
    let mut house = House::new();
    let (record, order) = (house.record(), order());
    let (a, b) = (&house.admin_a, &house.admin_b);
    for (admin, function) in
        [(a, "Hold"), (b, "Hold"), (a, "ReleaseHold"), (a, "Hold"), (b, "ReleaseHold")]
    {
        let _: LegalHold = house.town.ok(admin, &[&format!("records:{function}"), &record, &order]);
    }
    house.not_erased(&record, "CR-CC-053");
}

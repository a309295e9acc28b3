//! A home channel tells one break-glass designation from the next, whatever the callers' clocks say.

use super::*;

/// How far a clock is from that of the calls before it, in seconds.
const OFFSETS: [i64; 3] = [0, -60, 60];

impl Home {
    fn call_on_main(&mut self, offset: i64, who: &TestIdentity, function: &str) -> Value {
        switch(&mut self.town);
        self.town.ledger.now += offset;
        let answer = self.town.ok(who, &[function, &self.doctor.id]);
        self.town.ledger.now -= offset;
        switch(&mut self.town);
        answer
    }

    /// Ends the doctor's designation, and returns the next one.
    fn designate_again(&mut self, offset: i64) -> Value {
        let employer = self.town.admin_b.clone();
        self.call_on_main(0, &employer, "identity:EndEmergency");
        self.call_on_main(offset, &employer, "identity:NameEmergency");
        self.call_on_main(0, &self.town.admin_a.clone(), "identity:ApproveEmergency")
    }

    /// Reviews the only open use as unjustified, and returns the time of the verdict.
    fn find_unjustified(&mut self) -> i64 {
        let auditor = self.town.auditor.identity.clone();
        let open: Value = self.town.ok(&auditor, &["consent:AwaitingReview", "", "10"]);
        let id = open["items"][0]["id"].as_str().unwrap();
        let reviewed: Value =
            self.town.ok(&auditor, &["consent:ReviewBreakGlass", id, "unjustified"]);
        reviewed["review"]["at"].as_i64().unwrap()
    }
}

#[test]
fn a_verdict_ends_its_own_designation_and_not_the_next() {
    for offset in OFFSETS {
        let mut home = Home::new();
        let mut last_verdict = 0;
        for _ in 0..3 {
            let named = home.designate_again(offset)["named"].as_i64().unwrap();
            assert!(last_verdict < named, "a repeated verdict would end it, at offset {offset}");
            home.break_glass();
            assert!(home.opens("ETREAT"), "at offset {offset}");
            last_verdict = home.find_unjustified();
            assert!(named <= last_verdict, "the main channel would keep it, at offset {offset}");
            assert!(!home.opens("ETREAT"), "at offset {offset}");
        }
    }
}

#[test]
fn the_next_designation_revives_no_emergency() {
    for offset in OFFSETS {
        let mut home = Home::new();
        home.break_glass();
        home.designate_again(offset);
        assert!(!home.opens("ETREAT"), "at offset {offset}");
    }
}

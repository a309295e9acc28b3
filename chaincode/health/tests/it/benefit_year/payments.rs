//! Payees, overpayments and instalment plans.

use super::fixture::*;

#[test]
fn an_overpayment_is_shown_carried_forward_and_offset() {
    let mut it = Insured::with_care();
    let claim = it.decided(&visit("A", 30_000));
    refused(it.try_pay(&[&claim], json!({})), "flagged");
    assert_eq!(it.pay(&[&claim]), (16_000, 0, 0));
    assert_eq!(it.process(&visit("A", 20_000)).overpaid, 8_000);
    assert_eq!(it.queue("overpaid"), 1);
    let recovery = it.try_pay(&[&claim], json!({})).unwrap();
    assert_eq!(it.by_doctor("Overpayments", json!(["", 10])).unwrap()["items"][0]["amount"], 8_000);
    let refund =
        json!([{"id": id(), "plan": it.cover.plan.id, "payee": it.doctor.id, "amount": 1_000}]);
    it.by_clerk("RecordRefund", refund.clone()).unwrap();
    refused(it.by_clerk("RecordRefund", refund), "/refund/id");
    let second = it.decided(&visit("B", 5_000));
    assert_eq!(it.pay(&[&second]), (0, 4_000, 0));
    it.effect(&void("B"));
    it.process(&visit("A", 40_000));
    assert_eq!(it.pay(&[&claim, &second]), (9_000, 3_000, 0));
    assert_eq!(crate::money::held(&it.town.ledger, "CARE")[&format!("p:{}", it.doctor.id)], 25_000);
    let remittance = json!([recovery["remittance"]["id"]]);
    let line =
        it.keyed("RemittanceAdvice", remittance.clone(), json!({})).unwrap()["lines"][0].take();
    assert_eq!(
        json!([line["number"], line["paidBefore"], line["amount"]]),
        json!(["A", 16_000, -8_000])
    );
    assert_eq!(it.by_doctor("RemittanceAdvice", remittance).unwrap()["missing"], json!([claim]));
}

#[test]
fn another_plans_overpayment_is_offset_only_if_it_is_named() {
    let mut it = Insured::new();
    let (old, claim) = (it.cover.plan.id.clone(), it.decided(&visit("A", 30_000)));
    it.pay(&[&claim]);
    it.effect(&void("A"));
    assert_eq!(it.pay(&[&claim]), (0, 0, 16_000));
    it.next_plan(&json!({}));
    it.set_cover("changePlan", Some(DAY), None).unwrap();
    let [second, third] = ["B", "C"].map(|number| it.decided(&visit(number, 30_000)));
    assert_eq!(it.pay(&[&second]), (16_000, 0, 0));
    it.by_clerk("ClearFlags", json!([third])).unwrap();
    refused(it.try_pay(&[&third], json!({"reference": null})), "/payment/reference");
    assert_eq!(
        it.try_pay(&[&third], json!({"offsetPlans": [old, old]})).unwrap()["offset"],
        16_000
    );
}

#[test]
fn when_the_payee_changes_the_old_one_owes_and_the_new_one_is_paid() {
    let mut it = Insured::new();
    let office =
        town::register(&mut it.town.ledger, &it.town.admin_a, "practitioner", KeyKind::P256).id;
    let entry = json!({"provider": "npi|1", "payee": office}).to_string();
    let _: Value = it.town.ok(&it.town.admin_a.clone(), &["claims:SetPayee", &entry]);
    let original = visit("A", 30_000).with("providers", ["npi|1"]);
    let claim = it.decided(&original);
    it.by_clerk("ClearFlags", json!([claim])).unwrap();
    refused(it.try_pay(&[&claim], json!({})), "another plan or payee");
    refused(it.by_clerk("Remit", json!([{"id": id(), "claims": [claim]}])), "claims:Pay");
    it.try_pay(&[&claim], json!({"payee": office})).unwrap();
    assert_eq!(it.process(&original.with("payMember", true)).entry.unsettled.len(), 2);
    it.by_clerk("ClearFlags", json!([claim])).unwrap();
    assert_eq!(
        it.try_pay(&[&claim], json!({"payee": it.member.id})).unwrap()["remittance"]["total"],
        "16000"
    );
    assert_eq!(it.try_pay(&[&claim], json!({"payee": office})).unwrap()["carriedForward"], 16_000);
    assert_eq!((it.explain(&claim).paid, it.queue("unsettled")), (16_000, 0));
}

#[test]
fn instalments_do_not_charge_again_what_was_paid_at_the_desk() {
    let mut it = Insured::with_care();
    let claim = it.decided(&visit("A", 9_000).annexed(|annex| annex.patient_paid = 2_000));
    assert_eq!(it.keyed("Breakdown", json!([claim]), json!({})).unwrap()["patientPaid"], 2_000);
    let new = json!({"id": id(), "patient": it.member.id, "claims": [claim], "currency": "CARE", "principal": 9_000,
        "fee": 0, "lateFee": 0, "graceDays": 1, "firstDue": it.town.ledger.now + 9, "intervalDays": 30, "count": 3});
    refused(it.by_clerk("CreatePlan", json!([new])), "at the desk");
}

#[test]
fn an_instalment_plan_follows_its_claim() {
    let mut it = Insured::with_care();
    let (decided, plan) = (it.process(&visit("A", 9_000)), id());
    let new = json!({"id": plan, "patient": it.member.id, "claims": [decided.entry.claim.id], "currency": "CARE",
        "principal": 9_000, "fee": 300, "lateFee": 0, "graceDays": 1, "firstDue": it.town.ledger.now + 9,
        "intervalDays": 30, "count": 3});
    let outcomes = json!([serde_json::to_string(&decided.outcome).unwrap()]).to_string();
    it.town.ledger.transient = cover::fields([("outcomes", outcomes.as_bytes())]);
    it.by_clerk("CreatePlan", json!([new])).unwrap();
    it.by_member("AcceptPlan", json!([plan])).unwrap();
    let pay = |it: &mut Insured, number: u32| {
        it.by_member("PayInstallment", json!([{"plan": plan, "number": number, "amount": 3_100}]))
    };
    pay(&mut it, 1).unwrap();
    for (charge, expected) in
        [(9_500, vec![3_100; 3]), (7_000, vec![3_100, 3_100, 1_100]), (4_000, vec![3_100, 1_200])]
    {
        it.process(&visit("A", charge));
        let now = it.by_member("PaymentPlan", json!([plan])).unwrap();
        assert_eq!(
            Vec::from_iter(now["instalments"].as_array().unwrap().iter().map(|due| &due["amount"])),
            expected
        );
    }
    refused(pay(&mut it, 2), "1200 are to be paid");
    it.effect(&void("A"));
    refused(pay(&mut it, 2), "nothing is due");
    assert_eq!(
        it.by_member("InstalmentCredit", json!([plan])).unwrap(),
        json!({"reduction": 9_300, "refundDue": 3_100})
    );
    refused(it.by_clerk("RefundInstalments", json!([plan, 3_100])), "that was paid");
    it.by_doctor("RefundInstalments", json!([plan, 3_100])).unwrap();
    refused(it.by_doctor("RefundInstalments", json!([plan, 3_100])), "0 are to be refunded");
    assert_eq!(it.by_member("InstalmentCredit", json!([plan])).unwrap()["refundDue"], 0);
    // The member has all their CARE again.
    it.by_member("token:Transfer", json!([it.doctor.id, "CARE", "1000000"])).unwrap();
}

use super::*;

const ADD: Operation = Operation::Add { by: Who::Doctor, channel: Channel::Main };
const CLAIM: Operation = Operation::Add { by: Who::Doctor, channel: Channel::CircleX };

fn grant(by: Who, channel: Channel, to: Who, right: Right) -> Operation {
    Operation::Grant { by, terms: Terms { channel, to, right, only: None, short: false } }
}

fn played(operations: &[Operation]) -> Model {
    operations.iter().fold(Model::default(), |model, operation| {
        assert!(model.allows(*operation), "{operation:?}");
        model.after(*operation)
    })
}

#[test]
fn a_referral_ends_with_the_guardianship_that_it_came_from() {
    let model = played(&[
        Operation::Guardianship(Guardianship::Accept),
        ADD,
        grant(Who::Parent, Channel::Main, Who::Doctor, Right::ReadAndRefer),
        Operation::Refer { by: Who::Doctor, grant: 0, to: Who::Specialist },
        Operation::AcceptReferral { by: Who::Specialist, grant: 1 },
    ]);
    assert_eq!(model.read((0, Who::Specialist)), Expected::Content);
    let ended = model.after(Operation::EndGuardianship);
    let readers = ended.readings().filter(|it| ended.read(*it) != Expected::Refusal);
    assert_eq!(Vec::from_iter(readers), [(0, Who::Patient)]);
}

#[test]
fn what_happens_on_the_main_channel_holds_in_a_circle() {
    let model = played(&[CLAIM, grant(Who::Patient, Channel::CircleX, Who::ClerkX, Right::Read)]);
    assert_eq!(model.read((0, Who::ClerkX)), Expected::Content);
    for ended in [
        model.after(Operation::Suspend(Who::ClerkX)),
        model.after(Operation::EndAccess { by: Who::Patient, of: Who::ClerkX }),
        model.after(grant(Who::Patient, Channel::Main, Who::ClerkX, Right::Denied)),
        model.without(Org::InsurerX),
    ] {
        assert_eq!(ended.read((0, Who::ClerkX)), Expected::Refusal);
    }
}

#[test]
fn a_key_is_due_once_a_client_that_has_it_was_at_work() {
    let model = played(&[ADD, Operation::Guardianship(Guardianship::Accept)]);
    assert_eq!(model.read((0, Who::Parent)), Expected::Permit);
    let delivered = model.after(Operation::DeliverKeys(Channel::Main));
    assert_eq!(delivered.read((0, Who::Parent)), Expected::Content);
}

#[test]
fn a_key_recovery_waits_and_then_shuts_out_the_lost_key() {
    let finish = Operation::Recovery(Recovery::Finish);
    let approved = played(&[ADD, Operation::Recovery(Recovery::Approve)]);
    assert!(!approved.allows(finish));
    assert!(approved.later().allows(finish));
    let after = |jumps| (0..jumps).fold(approved.clone(), |model, _| model.later());
    assert!(after(9).allows(finish) && !after(10).allows(finish));
    let recovered = approved.later().after(finish);
    assert_eq!(recovered.read((0, Who::LostKey)), Expected::Refusal);
    assert_eq!(recovered.read((0, Who::Patient)), Expected::Permit);
}

// The sentences for the audit log's steps. `chaincode/health/src/audit/action.rs` tests that each has one.

import { t } from "./texts.js";

/** @param {{ name: string }} who @returns {Record<string, string>} */
export const stepSentences = (who) => ({
  proposeGuardian: t("{name} proposed a guardian", who),
  approveGuardian: t("{name} approved a guardian", who),
  proposeForWard: t("{name} proposed a change that needs a second guardian", who),
  visitForWard: t("{name} managed a visit as a guardian", who),
  startRecovery: t("{name} started an account recovery", who),
  voteRecovery: t("{name} agreed to an account recovery", who),
  approveRecovery: t("{name} approved an account recovery", who),
  startScreening: t("{name} chose to check new records first", who),
  releaseScreened: t("{name} checked new records", who),
  stopScreening: t("{name} stopped checking new records", who),
  suspend: t("{name} suspended the account", who),
  reinstate: t("{name} reactivated the account", who),
  confirm: t("{name} confirmed the patient's identity", who),
  unconfirm: t("{name} withdrew the confirmation of identity", who),
  setContact: t("{name} let other hospitals find the account", who),
  liftBlock: t("{name} gave access to a blocked person, which lifted the block", who),
  hold: t("{name} placed or confirmed a legal hold on a record", who),
  releaseHold: t("{name} released their organisation's part of a legal hold", who),
  setRetention: t("{name} set a record's retention period", who),
  askWithdrawal: t("{name} asked to withdraw a record", who),
  eraseBatches: t("{name} erased device measurements", who),
  contribute: t("{name} contributed a record to a study", who),
  approveMove: t("{name} approved a move to another hospital", who),
  cancelMove: t("{name} cancelled a move", who),
  approveMandate: t("{name} approved an audit", who),
  reportDeath: t("{name} reported the patient's death", who),
  recordDeath: t("{name} confirmed the patient's death", who),
  undoDeath: t("{name} withdrew the report of a death", who),
  proposeLink: t("{name} proposed to link a duplicate account", who),
  linkAccount: t("{name} linked a duplicate account", who),
  unlinkAccount: t("{name} undid the link to a duplicate account", who),
});

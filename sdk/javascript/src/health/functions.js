// Written by scripts/generate.js from the contracts' metadata.

export const FUNCTIONS = {
  appointments: {
    submit: "Qualify SetProfile PublishSlots WithdrawSlot Request Amend Cancel Claim ClaimBecause FreezeBatch RunMatching SubmitMatching Accept Decline Release Confirm CheckIn Start Stop NoShow OfferSlots Book",
    evaluate: "VerifyMatching GetBatch GetBatchPart GetResult ListOpen ListMine ListMatches GetMatch GetProfile Stats ListBookable ListFreeSlots ListVisits",
  },
  audit: {
    submit: "Mandate ApproveMandate EndMandate",
    evaluate: "ListMine ListMyActs ListForAuditor Get ListMandates",
  },
  channels: {
    submit: "Open Accept Cancel TopUp Delegate Invoice PayInvoice CloseCooperative CloseUnilateral Expire Challenge Witness Finalize",
    evaluate: "Get Beats ListMine",
  },
  claims: {
    submit: "RegisterPlan Enroll PriorAuth DecidePriorAuth Submit Adjudicate Appeal SignEncounter ConfirmEncounter ReportOverlap ClearFlags Remit CreatePlan MarkLate Default AcceptPlan DeclinePlan PayInstallment CarrySums Migrate SetCover Review UpdateAccount AdjustAccumulators Adopt RequestAuthorisation AnswerAuthorisation WithdrawAuthorisation File Decide Deny Pend Reopen Void SetPayee Pay RecordRefund",
    evaluate: "CheckEligibility Authorisation CheckClaim PaymentPlan PaymentPlans Remittance Get Statement Decisions Carried PlanDetails Coverage Members Benefits Reviews Account Usage Unadopted Replay Authorisations CheckFiling Preview Explanation ClaimEntry Claims FindClaims Payees PreviewPayment RemittanceAdvice Remittances Overpayments InstalmentCredit",
  },
  consent: {
    submit: "Grant Revoke EndAccess EndAccessFor RevokeInCircles Keep RevokeWithoutHome Amend Refer AcceptReferral EndReferral Request Approve Reject Link Unlink SetEmergency BreakGlass ReviewBreakGlass",
    evaluate: "Check Explain MayMessage GetReferral ListReferrals ListRequests ListLinks GetEmergency Custodians Overdue Recipients RecipientsOf ListMine ListForMe",
  },
  governance: {
    submit: "SetRetentionPolicy SetSeat StartCampaign AttestGoal ClaimReward EndCampaign",
    evaluate: "GetPolicies Campaign Permissions",
  },
  homes: {
    submit: "Agree RegisterPatient",
    evaluate: "List ChannelOf HasRecord",
  },
  identity: {
    submit: "RegisterOrg RegisterPatient RegisterPractitioner RegisterMember Suspend Reinstate UpsertProfile RegisterKey RotateKey RevokeKey NameEmergency ApproveEmergency EndEmergency RegisterCustodian AddGuardian ApproveGuardian AcceptGuardian EndGuardian ActFor SetRecovery StartRecovery VoteRecovery ApproveRecovery VetoRecovery FinishRecovery AttestProvider DisputeAttestation AskVerification SettleVerification SetContact ConfirmPatient UnconfirmPatient RecordSignOuts",
    evaluate: "Orgs Me Get Keys Custodian Emergency Guardians Wards GetRecovery Directory Locate Confirmations",
  },
  links: {
    submit: "Share Open Revoke",
    evaluate: "Get Serves Mine",
  },
  passport: {
    submit: "NameIssuer EndIssuer Revoke",
    evaluate: "Issuers Revoked Suspended Lapsed",
  },
  questions: {
    submit: "OpenPool NameAnswerer Join Leave Ask Answer",
    evaluate: "Pools Joined Members Get Mine",
  },
  records: {
    submit: "Add AddVersion Hide Unhide Retract Open OpenAndGet OpenMine OpenMany Browse Erase Withdraw Derive SetRetention Hold ReleaseHold GrantWrite RevokeWrite Transfer AcceptTransfer MoveOn",
    evaluate: "Get History ListMine ListClosedTo ListForMe Tombstone Kept ListWritable Written ListWritten Authored ProveCustody",
  },
  research: {
    submit: "PublishStudy Approve Settle Offer Accept Decline Withdraw Contribute Search AnswerSearch",
    evaluate: "Get List ListMine Collect Answers",
  },
  storage: {
    submit: "RegisterProvider Exit ReportLatency BuyQuota CloseQuota Settle Place Keep Repair Remove Drop Challenge Draw Reveal Respond Lapse",
    evaluate: "ListDuties ListProviders GetQuota GetObject GetChallenge",
  },
  telemetry: {
    submit: "LinkDevice AcceptLink UnlinkDevice Anchor SetRule EndRule RaiseAlert Ack Escalate",
    evaluate: "ProveSample GetLink ListLinks ListBatches ListOpenAlerts ListAlerts",
  },
  token: {
    submit: "Init Mint Burn Transfer Approve TransferFrom Compact CompactBurnt Hold ReleaseHold RecordReceipt WriteNote RedeemNote",
    evaluate: "Burnt BalanceOf TotalSupply Settings Incoming Statement Receipt NextNote Note",
  },
};

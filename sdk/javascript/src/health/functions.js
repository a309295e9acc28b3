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
    submit: "Agree RegisterPatient ReplaceWitness FinishReplacement Post",
    evaluate: "Notices Residents ListAll List ChannelOf Find",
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

export const ROUTES = [
  { route: {"bookmark":0,"by":"ownHospital"}, names: "appointments:ListMatches" },
  { route: {"by":"own"}, names: "audit:ListMine audit:Mandate audit:EndMandate consent:Grant consent:Revoke consent:Explain consent:EndAccess consent:Keep consent:RevokeWithoutHome consent:Amend consent:Approve consent:Reject consent:ListRequests consent:Link consent:Unlink consent:ListLinks consent:SetEmergency consent:ListMine governance:Permissions links:Share links:Revoke links:Mine records:Hide records:Unhide records:OpenMine records:ListMine records:ListClosedTo records:Kept records:GrantWrite records:RevokeWrite telemetry:LinkDevice telemetry:ListLinks" },
  { route: {"bookmark":0,"by":"all"}, names: "audit:ListMyActs audit:ListMandates consent:ListReferrals consent:ListForMe records:ListWritable telemetry:ListOpenAlerts" },
  { route: {"argument":0,"bookmark":1,"by":"objectOrAll","kind":"mandate"}, names: "audit:ListForAuditor" },
  { route: {"argument":0,"by":"object","kind":"transaction"}, names: "audit:Get" },
  { route: {"argument":0,"by":"object","kind":"record"}, names: "consent:Check consent:Custodians consent:RecipientsOf records:Retract records:Open records:OpenAndGet records:Get records:History records:Erase records:Withdraw records:Derive records:Tombstone records:Hold records:ReleaseHold records:Authored records:ProveCustody" },
  { route: {"argument":0,"by":"patient"}, names: "consent:MayMessage consent:EndAccessFor consent:Recipients identity:ApproveGuardian identity:AcceptGuardian identity:EndGuardian identity:Guardians records:OpenMany records:Browse records:Written records:ListWritten" },
  { route: {"argument":0,"by":"object","field":"grant","kind":"grant"}, names: "consent:Refer" },
  { route: {"argument":0,"by":"object","kind":"referral"}, names: "consent:AcceptReferral consent:EndReferral consent:GetReferral" },
  { route: {"argument":0,"by":"patient","field":"patient"}, names: "consent:Request consent:BreakGlass identity:AddGuardian records:Add" },
  { route: {"argument":0,"by":"object","kind":"emergency"}, names: "consent:ReviewBreakGlass consent:GetEmergency" },
  { route: {"by":"any"}, names: "homes:RegisterPatient homes:ChannelOf homes:Find identity:Orgs identity:Me identity:Get identity:Keys identity:Custodian identity:Emergency" },
  { route: {"by":"ward"}, names: "identity:ActFor" },
  { route: {"by":"all"}, names: "identity:Wards" },
  { route: {"argument":0,"by":"object","kind":"link"}, names: "links:Open links:Get links:Serves" },
  { route: {"argument":0,"by":"object","field":"id","kind":"record"}, names: "records:AddVersion" },
  { route: {"bookmark":1,"by":"all"}, names: "records:ListForMe" },
  { route: {"argument":0,"by":"object","field":"record","kind":"record"}, names: "records:SetRetention" },
  { route: {"argument":0,"by":"object","kind":"device"}, names: "telemetry:AcceptLink telemetry:UnlinkDevice telemetry:GetLink telemetry:ListBatches telemetry:ListAlerts" },
  { route: {"argument":0,"by":"object","field":"link","kind":"device"}, names: "telemetry:Anchor telemetry:SetRule telemetry:ProveSample" },
  { route: {"argument":0,"by":"object","kind":"rule"}, names: "telemetry:EndRule" },
  { route: {"argument":0,"by":"object","field":"rule","kind":"rule"}, names: "telemetry:RaiseAlert" },
  { route: {"argument":0,"by":"object","kind":"alert"}, names: "telemetry:Ack telemetry:Escalate" },
];

// Written by scripts/generate.js from the contracts' metadata.

export const FUNCTIONS = {
  appointments: {
    submit: "Qualify SetProfile PublishSlots WithdrawSlot Request Amend Cancel Claim ClaimBecause FreezeBatch RunMatching SubmitMatching Accept Decline Release Confirm CheckIn Start Stop NoShow OfferSlots Book ReserveSlots ReleaseSlots OpenDeposit RefundDeposit",
    evaluate: "VerifyMatching GetBatch GetBatchPart GetResult ListOpen ListMine ListMatches GetMatch GetProfile Stats ListBookable ListFreeSlots ListVisits DepositTerms ListExpected",
  },
  approvals: {
    submit: "Sign Cancel Object ContestGuardian LiftBlock",
    evaluate: "List ListMine Get",
  },
  audit: {
    submit: "Mandate ApproveMandate NameRegulator EndMandate",
    evaluate: "ListMine ListMineLatest ListMyActs ListForAuditor ListActions ListActionsForAuditor Get ListMandates",
  },
  channels: {
    submit: "Open Accept Cancel TopUp Delegate Invoice PayPart PayInvoice CloseCooperative CloseUnilateral Expire Challenge Witness Finalize",
    evaluate: "Get Beats ListMine",
  },
  claims: {
    submit: "RegisterPlan Enroll PriorAuth DecidePriorAuth Submit Adjudicate Appeal SignEncounter ConfirmEncounter ReportOverlap ClearFlags Remit CreatePlan MarkLate Default AcceptPlan DeclinePlan PayInstallment RecordInstalment RefundInstalments CarrySums SetPrices Unlink Migrate SetCover Review UpdateAccount AdjustAccumulators Adopt RequestAuthorisation AnswerAuthorisation WithdrawAuthorisation File Decide Deny Pend Reopen Release Void SetPayee Pay RecordRefund RegisterExternalPlan StateDecision StateBenefits SetPeriods PresentCard RemoveCard RecordPayment MarkPaymentSent",
    evaluate: "CheckEligibility Authorisation CheckClaim PaymentPlan PaymentPlans Remittance Get Statement Decisions Carried CheckCodes Family PlanDetails Coverage Members Benefits Reviews Account Usage Unadopted Replay Authorisations CheckFiling Preview Explanation Breakdown ClaimEntry Claims FindClaims Payees PreviewPayment RemittedServices RemittanceAdvice Remittances Overpayments InstalmentCredit ClaimFacts RemittedDecisions DeskBenefits OpenAuthorisations PresentedCards UnsentPayments",
  },
  consent: {
    submit: "Grant Revoke EndAccess EndAccessFor RevokeInCircles Keep RevokeWithoutHome Amend Refer AcceptReferral EndReferral Request RequestOnce Approve Reject Link Unlink SetEmergency BreakGlass KeepDowntimeCopy EndDowntimeCopy ReportDowntimeReading ReviewBreakGlass",
    evaluate: "Check Explain MayMessage GetReferral ListReferrals ListRequests ListLinks ListDowntimeCopies GetEmergency AwaitingReview Custodians EmergencyUses Overdue Recipients CustodiansFor RecipientsOf AudienceFor AudienceOf HasOwnRules ListMine ListForMe",
  },
  governance: {
    submit: "SetRetentionPolicy SetSeat SetRevision StartCampaign AttestGoal ClaimReward EndCampaign",
    evaluate: "GetPolicies GetSettings Campaign Permissions",
  },
  homes: {
    submit: "Agree RegisterPatient RegisterPatients ReplaceWitness FinishReplacement Post",
    evaluate: "Notices Residents ListAll List ChannelOf Lookup Unrelated Find",
  },
  identity: {
    submit: "RegisterOrg RegisterPatient RegisterPractitioner RegisterMember Suspend Reinstate UpsertProfile RegisterKey RotateKey ReplaceKey RevokeKey NameEmergency ApproveEmergency NameDowntimeReader ApproveDowntimeReader EndEmergency ApplyReview RegisterCustodian AddGuardian ApproveGuardian AcceptGuardian EndGuardian ProveGuardianship ActFor SetRecovery StartRecovery VoteRecovery ApproveRecovery VetoRecovery ConfirmRecovery FinishRecovery AttestProvider DisputeAttestation AskVerification SettleVerification SetContact ConfirmPatient UnconfirmPatient RecordSignOuts",
    evaluate: "Orgs Me Get Keys ListDesignations Custodian Emergency Guardians Wards GetRecovery Directory Locate Confirmations",
  },
  links: {
    submit: "Share Open Revoke",
    evaluate: "Get Serves Mine",
  },
  moves: {
    submit: "Approve Begin Cancel Interrupt Finish Freeze Prepare Import Accept",
    evaluate: "Get LastEnded Patients Export Imported",
  },
  office: {
    submit: "Appoint Dismiss AddKeys Sign Open Close Reopen PublishClosure",
    evaluate: "Get UsableKeys Log Records Written Account",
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
    submit: "Add AddVersion Hide Unhide Retract Open OpenAndGet OpenMine OpenMany Browse OpenToPass OpenMineToPass Erase Derive SetRetention Hold ReleaseHold Withdraw RequestWithdrawal GrantWrite RevokeWrite Transfer AcceptTransfer MoveOn SetFeed StartScreening StopScreening ReleaseScreened EraseMany",
    evaluate: "Get History IsByOwner ListMine ListClosedTo ListForMe Tombstone Kept ListWritable Written Unwritable ListWritten Authored ProveCustody Endangered GetFeed ListUnscreened GetScreening ListWithholding ListCharts ListRecentCharts DowntimeSummary",
  },
  research: {
    submit: "PublishStudy Approve Suspend Settle Offer Accept Decline Withdraw Contribute Search AnswerSearch",
    evaluate: "Get List ListMine Collect Answers",
  },
  storage: {
    submit: "RegisterProvider Exit ReportLatency BuyQuota CloseQuota Settle Place Keep Repair Remove Drop Challenge Draw Reveal Respond Lapse",
    evaluate: "ListDuties ListProviders GetQuota GetObject GetChallenge ListTasks ListQuotas ListObjects",
  },
  telemetry: {
    submit: "LinkDevice AcceptLink LimitBatches UnlinkDevice EraseBatches EraseFormerBatches Anchor SetRule EndRule RaiseAlert Ack Escalate",
    evaluate: "ProveSample GetLink ListLinks ListBatches ListOpenAlerts ListAlerts",
  },
  token: {
    submit: "Init Mint Burn Transfer Approve TransferFrom Compact TransferOnce BurnOnce CompactBurnt Hold ReleaseHold RecordReceipt WriteNote RedeemNote",
    evaluate: "Burnt BalanceOf TotalSupply Settings Incoming Statement Receipt NextNote Note",
  },
};

export const ROUTES = [
  { route: {"by":"any"}, names: "appointments:PublishSlots appointments:Request appointments:FreezeBatch appointments:Stats appointments:OfferSlots appointments:ListExpected homes:RegisterPatient homes:RegisterPatients homes:ChannelOf homes:Unrelated homes:Find identity:Orgs identity:Me identity:Get identity:Keys identity:Custodian identity:Emergency identity:ConfirmRecovery identity:Confirmations moves:LastEnded moves:Export moves:Freeze moves:Prepare moves:Imported moves:Import moves:Accept passport:Lapsed records:SetFeed" },
  { route: {"argument":0,"by":"object","kind":"slot"}, names: "appointments:WithdrawSlot" },
  { route: {"argument":0,"by":"object","kind":"request"}, names: "appointments:Amend appointments:Cancel" },
  { route: {"argument":1,"by":"object","kind":"slot"}, names: "appointments:Claim appointments:ClaimBecause appointments:Book" },
  { route: {"argument":0,"by":"object","kind":"batch"}, names: "appointments:RunMatching appointments:SubmitMatching appointments:VerifyMatching appointments:GetBatch appointments:GetBatchPart appointments:GetResult" },
  { route: {"argument":0,"by":"object","kind":"match"}, names: "appointments:Accept appointments:Decline appointments:Release appointments:Confirm appointments:CheckIn appointments:Start appointments:Stop appointments:NoShow appointments:GetMatch appointments:DepositTerms" },
  { route: {"bookmark":1,"by":"ownHospital"}, names: "appointments:ListOpen appointments:ListFreeSlots" },
  { route: {"bookmark":0,"by":"ownHospital"}, names: "appointments:ListMine appointments:ListMatches appointments:ListBookable appointments:ListVisits office:Written" },
  { route: {"bookmark":0,"by":"all"}, names: "approvals:List audit:ListMyActs audit:ListMandates consent:ListReferrals consent:AwaitingReview consent:ListForMe records:ListWritable telemetry:ListOpenAlerts" },
  { route: {"by":"own"}, names: "approvals:ListMine approvals:ContestGuardian audit:ListMine audit:ListMineLatest audit:ListActions audit:Mandate audit:EndMandate consent:Grant consent:Revoke consent:Explain consent:EndAccess consent:Keep consent:RevokeWithoutHome consent:Amend consent:Approve consent:Reject consent:ListRequests consent:Link consent:Unlink consent:ListLinks consent:SetEmergency consent:ListDowntimeCopies consent:ListMine governance:Permissions identity:SetRecovery identity:VetoRecovery links:Share links:Revoke links:Mine records:Hide records:Unhide records:OpenMine records:OpenMineToPass records:ListMine records:ListClosedTo records:Kept records:GrantWrite records:RevokeWrite records:StartScreening records:StopScreening records:ReleaseScreened records:ListUnscreened records:EraseMany research:Accept research:Decline research:Withdraw telemetry:LinkDevice telemetry:ListLinks" },
  { route: {"argument":1,"by":"patient"}, names: "approvals:Get approvals:Sign approvals:Cancel approvals:Object" },
  { route: {"argument":0,"by":"patient"}, names: "approvals:LiftBlock consent:MayMessage consent:EndAccessFor consent:KeepDowntimeCopy consent:EndDowntimeCopy consent:Recipients consent:CustodiansFor consent:AudienceFor identity:ApproveGuardian identity:AcceptGuardian identity:EndGuardian identity:Guardians identity:StartRecovery identity:VoteRecovery identity:ApproveRecovery identity:GetRecovery identity:ConfirmPatient identity:UnconfirmPatient office:Log office:Records office:Reopen office:Account records:OpenMany records:Browse records:Written records:Unwritable records:ListWritten records:GetScreening records:DowntimeSummary" },
  { route: {"argument":0,"bookmark":1,"by":"objectOrAll","kind":"mandate"}, names: "audit:ListForAuditor audit:ListActionsForAuditor" },
  { route: {"argument":0,"by":"object","kind":"transaction"}, names: "audit:Get" },
  { route: {"argument":0,"by":"object","kind":"record"}, names: "consent:Check consent:Custodians consent:RecipientsOf consent:AudienceOf consent:HasOwnRules office:Open records:Retract records:Open records:OpenAndGet records:OpenToPass records:Get records:History records:IsByOwner records:Erase records:Derive records:Tombstone records:Hold records:ReleaseHold records:Withdraw records:RequestWithdrawal records:Authored records:ProveCustody records:GetFeed" },
  { route: {"argument":0,"by":"object","field":"grant","kind":"grant"}, names: "consent:Refer" },
  { route: {"argument":0,"by":"object","kind":"referral"}, names: "consent:AcceptReferral consent:EndReferral consent:GetReferral" },
  { route: {"argument":0,"by":"patient","field":"patient"}, names: "consent:Request consent:RequestOnce consent:BreakGlass consent:ReportDowntimeReading identity:AddGuardian identity:ProveGuardianship office:Sign office:Close records:Add" },
  { route: {"argument":0,"by":"object","kind":"emergency"}, names: "consent:ReviewBreakGlass consent:GetEmergency" },
  { route: {"by":"all"}, names: "consent:EmergencyUses consent:Overdue identity:Wards" },
  { route: {"by":"ward"}, names: "identity:ActFor" },
  { route: {"argument":0,"by":"object","kind":"link"}, names: "links:Open links:Get links:Serves" },
  { route: {"argument":0,"by":"object","field":"id","kind":"record"}, names: "records:AddVersion" },
  { route: {"bookmark":1,"by":"all"}, names: "records:ListForMe records:ListWithholding records:ListCharts research:Collect" },
  { route: {"argument":0,"by":"object","field":"record","kind":"record"}, names: "records:SetRetention" },
  { route: {"bookmark":2,"by":"all"}, names: "records:ListRecentCharts" },
  { route: {"argument":1,"by":"object","kind":"record"}, names: "research:Contribute" },
  { route: {"argument":0,"by":"object","kind":"device"}, names: "telemetry:AcceptLink telemetry:LimitBatches telemetry:UnlinkDevice telemetry:EraseBatches telemetry:GetLink telemetry:ListBatches telemetry:ListAlerts" },
  { route: {"argument":0,"by":"object","field":"link","kind":"device"}, names: "telemetry:Anchor telemetry:SetRule telemetry:ProveSample" },
  { route: {"argument":0,"by":"object","kind":"rule"}, names: "telemetry:EndRule" },
  { route: {"argument":0,"by":"object","field":"rule","kind":"rule"}, names: "telemetry:RaiseAlert" },
  { route: {"argument":0,"by":"object","kind":"alert"}, names: "telemetry:Ack telemetry:Escalate" },
];

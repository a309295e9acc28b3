// Written by scripts/generate.js from the contracts' metadata.

export interface Contracts {
  records: {
    /** Adds a record for a patient. For patient, practitioner. */
    add(record: NewRecord): Promise<Record>;
    /** Adds the next version of a record. For patient, practitioner. */
    addVersion(version: NewVersion): Promise<Record>;
    /** Denies a record to everyone but the caller. For patient. */
    hide(recordId: string): Promise<void>;
    /** Lets the grants decide again. For patient. */
    unhide(recordId: string): Promise<void>;
    /** Marks a record as entered in error, by its patient or its author. For patient, practitioner. */
    retract(recordId: string): Promise<void>;
    /** Records an attempt to open a record and whether it is permitted. For patient, practitioner, insurer, researcher. */
    open(recordId: string, purpose: Purpose): Promise<RecordAccess>;
    /** Does what Open does, and answers the record's entry too if it is permitted. For patient, practitioner, insurer, researcher. */
    openAndGet(recordId: string, purpose: Purpose): Promise<Attempt>;
    /** Opens up to 100 of the calling patient's records at once. For patient. */
    openMine(recordIds: string[]): Promise<void>;
    /** Records an attempt to look through the cards of a patient's records. For patient, practitioner, insurer, researcher. */
    browse(patientId: string, purpose: Purpose): Promise<ListAccess>;
    /** Answers a record's entry to whoever could open it. For patient, practitioner, insurer, researcher. */
    get(recordId: string, purpose: Purpose): Promise<Record>;
    /** Answers a record's versions to whoever could open it, newest last. For patient, practitioner, insurer, researcher. */
    history(recordId: string, purpose: Purpose): Promise<Version[]>;
    /** Lists the calling patient's records. For patient. */
    listMine(after: string, limit: number): Promise<Page<Record>>;
    /** Lists the calling patient's records that no grant lets somebody read. For patient. */
    listClosedTo(subjectId: string, after: string, limit: number): Promise<Page<Record>>;
    /** Lists the records that the caller could open for a purpose. For patient, practitioner, insurer, researcher. */
    listForMe(purpose: Purpose, after: string, limit: number): Promise<Page<Record>>;
    /** Erases a record, unless a law or an order keeps it: by its patient, or once it is retracted by the hospital that filed it. For patient, hospital-admin. */
    erase(recordId: string): Promise<Tombstone>;
    /** Closes a record that was filed under the wrong patient to everybody, that patient included. For practitioner, hospital-admin. */
    withdraw(recordId: string): Promise<void>;
    /** Answers what is left of an erased record. For any member. */
    tombstone(recordId: string): Promise<Tombstone>;
    /** Says what sort of record it is and until when it is kept. For hospital-admin. */
    setRetention(retention: NewRetention): Promise<Retention>;
    /** Tells the patient what keeps a record from being erased. For patient. */
    kept(recordId: string): Promise<Kept>;
    /** Keeps a record by an order; it lasts when a second organisation has called it alike. For hospital-admin, regulator. */
    hold(recordId: string, order: string): Promise<LegalHold>;
    /** Ends a hold, once each organisation that holds has called it. For hospital-admin, regulator. */
    releaseHold(recordId: string, order: string): Promise<LegalHold>;
    /** Lists the patients who have said that the caller may add records. For practitioner. */
    listWritable(after: string, limit: number): Promise<Page<string>>;
    /** Answers those of some records that the caller wrote for such a patient. For practitioner. */
    written(patientId: string, recordIds: string[]): Promise<Record[]>;
    /** Returns a record to its patient, or to its author who may still write. For patient, practitioner. */
    authored(recordId: string): Promise<Record>;
    /** Lets the practitioners of an organisation add records for the caller. For patient. */
    grantWrite(grantId: string, org: string): Promise<Grant>;
    /** Takes back what GrantWrite gave to an organisation. For patient. */
    revokeWrite(org: string): Promise<void>;
    /** Answers who stored which bytes of a version when, to whoever could open the record. For patient, practitioner, insurer, researcher. */
    proveCustody(recordId: string, version: number, purpose: Purpose): Promise<Custody>;
    /** Says which hospital is to be the calling patient's home. For patient. */
    transfer(org: string): Promise<void>;
    /** Takes over a patient who wants to come. For hospital-admin. */
    acceptTransfer(patientId: string): Promise<void>;
    /** Takes the next page of a patient's records and grants to their new home. For hospital-admin. */
    moveOn(patientId: string, limit: number): Promise<Move>;
  };
  consent: {
    /** Permits or forbids somebody something. For patient. */
    grant(grant: NewGrant): Promise<Grant>;
    /** Ends one of the caller's grants. For patient. */
    revoke(grantId: string): Promise<void>;
    /** Answers whether the caller could open a record now. For patient, practitioner, insurer, researcher. */
    check(recordId: string, purpose: Purpose): Promise<Answer>;
    /** Tells the patient what would be decided for somebody, and by which grants. For patient. */
    explain(recordId: string, subjectId: string, verb: Verb, purpose: Purpose): Promise<Explanation>;
    /** Answers whether a patient's grants let the caller send her messages. For patient, practitioner. */
    mayMessage(patientId: string): Promise<Answer>;
    /** Revokes all of the caller's permits to a person, and their right to write; on the main channel also in its circles. For patient. */
    endAccess(subjectId: string): Promise<EndedAccess>;
    /** On the main channel, revokes a permit that the caller gave in a circle; the insurer's peer need not be up. For patient. */
    revokeInCircles(grantId: string): Promise<void>;
    /** Makes a guardian's permit the caller's own, so that it outlasts the guardianship. For patient. */
    keep(grantId: string): Promise<Grant>;
    /** Changes verbs, purposes, scope or end of one of the caller's grants. For patient. */
    amend(amendment: Amendment): Promise<Grant>;
    /** Offers to pass on what the caller was granted. For practitioner. */
    refer(referral: NewReferral): Promise<Referral>;
    /** Takes what was passed on to the caller: a grant comes of it. For practitioner. */
    acceptReferral(referralId: string): Promise<Grant>;
    /** Ends a referral by either side, with the grant that came of it. For practitioner. */
    endReferral(referralId: string): Promise<void>;
    /** Returns a referral to its sender or its receiver. For practitioner. */
    getReferral(referralId: string): Promise<Referral>;
    /** Lists the referrals to the caller. For practitioner. */
    listReferrals(after: string, limit: number): Promise<Page<Referral>>;
    /** Asks a patient for a grant to the caller. For patient, practitioner, insurer, researcher. */
    request(request: NewRequest): Promise<Grant>;
    /** Grants what the caller was asked for. For patient. */
    approve(requestId: string): Promise<Grant>;
    /** Refuses what the caller was asked for. For patient. */
    reject(requestId: string): Promise<void>;
    /** Lists what the calling patient is asked for. For patient. */
    listRequests(after: string, limit: number): Promise<Page<Grant>>;
    /** Puts somebody into one of the caller's groups, to which grants may go. For patient. */
    link(groupId: string, subjectId: string): Promise<void>;
    /** Takes somebody out of one of the caller's groups. For patient. */
    unlink(groupId: string, subjectId: string): Promise<void>;
    /** Lists who is in the caller's groups. For patient. */
    listLinks(after: string, limit: number): Promise<Page<Linked>>;
    /** Sets what an emergency opens of the calling patient. For patient. */
    setEmergency(preset: EmergencyPreset): Promise<EmergencyPreset>;
    /** Gives the caller a grant of four hours in an emergency, to be reviewed. For practitioner. */
    breakGlass(emergency: NewEmergency): Promise<Grant>;
    /** Says whether there was an emergency, by an auditor of another organisation. For auditor. */
    reviewBreakGlass(emergencyId: string, outcome: ("justified" | "unjustified")): Promise<Emergency>;
    /** Answers a use of emergency access to those it concerns. For patient, practitioner, auditor. */
    getEmergency(emergencyId: string): Promise<Emergency>;
    /** Lists the custodians of a record of the caller's; nobody if its patient forbids emergencies. For patient, practitioner. */
    custodians(recordId: string): Promise<Custodian[]>;
    /** Lists the emergencies of a practitioner that were not reviewed in time. For any member. */
    overdue(subjectId: string): Promise<string[]>;
    /** Lists to whom the data key of a new record of a patient is to be wrapped. For patient, practitioner. */
    recipients(patientId: string, tags: string[]): Promise<Recipient[]>;
    /** Lists to whom the data key of a record of the caller's is to be wrapped. For patient, practitioner. */
    recipientsOf(recordId: string): Promise<Recipient[]>;
    /** Lists the caller's grants. For patient. */
    listMine(after: string, limit: number): Promise<Page<Grant>>;
    /** Lists the permitting grants to the caller in person that hold now. For patient, practitioner, insurer, researcher. */
    listForMe(after: string, limit: number): Promise<Page<Grant>>;
  };
  audit: {
    /** Lists the trail of the calling patient, oldest first by the time that each signer gave. For patient. */
    listMine(after: string, limit: number): Promise<Page<Entry>>;
    /** Lists what the caller did to records and grants of others. For practitioner, insurer, researcher, auditor, regulator. */
    listMyActs(after: string, limit: number): Promise<Page<Entry>>;
    /** Lists the trail that a mandate lets the calling auditor read. For auditor. */
    listForAuditor(mandateId: string, after: string, limit: number): Promise<Page<Entry>>;
    /** Answers one entry to its patient or its actor. For patient, practitioner, insurer, researcher, auditor, regulator. */
    get(transactionId: string, objectId: string): Promise<Entry>;
    /** Lets an auditor read the calling patient's trail, or asks a second organisation to let them read one's. For patient, regulator. */
    mandate(mandate: NewMandate): Promise<Mandate>;
    /** Approves what a regulator of another organisation asked for. For hospital-admin. */
    approveMandate(mandateId: string): Promise<Mandate>;
    /** Takes a mandate back, by who gave it. For patient, regulator. */
    endMandate(mandateId: string): Promise<Mandate>;
    /** Lists the calling auditor's mandates, ended ones too. For auditor. */
    listMandates(after: string, limit: number): Promise<Page<Mandate>>;
  };
  appointments: {
    /** Vouches for the specialties of a practitioner of the caller's organisation. For hospital-admin. */
    qualify(practitionerId: string, specialties: Specialty[]): Promise<void>;
    /** Says what the caller speaks, charges and takes on. For practitioner. */
    setProfile(profile: Profile): Promise<void>;
    /** Offers time, in order, without overlap. For practitioner. */
    publishSlots(slots: NewSlot[]): Promise<void>;
    /** Takes an open slot back. For practitioner. */
    withdrawSlot(slotId: string): Promise<void>;
    /** Asks for a visit. For patient. */
    request(request: AppointmentsNewRequest): Promise<Request>;
    /** Changes the terms of an open request. For patient. */
    amend(requestId: string, terms: AppointmentsTerms): Promise<Request>;
    /** Takes a request back, and undoes its match until the patient has checked in. For patient. */
    cancel(requestId: string): Promise<void>;
    /** Picks one of the best open requests for one of the caller's slots. For practitioner. */
    claim(requestId: string, slotId: string): Promise<Match>;
    /** Picks any open request for one of the caller's slots, for a reason. For practitioner. */
    claimBecause(requestId: string, slotId: string, reason: AppointmentsReason): Promise<Match>;
    /** Writes down the open requests and slots of a pool, to be matched. For hospital-admin. */
    freezeBatch(batchId: string, specialty: Specialty, before: number): Promise<BatchHead>;
    /** Matches a frozen batch. For hospital-admin. */
    runMatching(batchId: string): Promise<BatchResult>;
    /** Takes the matching of a frozen batch that was solved elsewhere, if its prices prove it. For hospital-admin. */
    submitMatching(batchId: string, slots: number[], prices: string[]): Promise<BatchResult>;
    /** Checks the proof of a batch that was run. For any member. */
    verifyMatching(batchId: string): Promise<Proven>;
    /** Answers the head of a batch. For any member. */
    getBatch(batchId: string): Promise<BatchHead>;
    /** Answers 250 requests and slots of a frozen batch. For any member. */
    getBatchPart(batchId: string, part: number): Promise<BatchPart>;
    /** Answers what became of a batch. For any member. */
    getResult(batchId: string): Promise<BatchResult>;
    /** Says that the practitioner is willing. For practitioner. */
    accept(matchId: string): Promise<Match>;
    /** Says no to a match. For patient, practitioner. */
    decline(matchId: string): Promise<void>;
    /** Gives back an accepted match, at the cost of free choice. For practitioner. */
    release(matchId: string): Promise<void>;
    /** Binds the patient and opens the channel out of which the visit is paid. For patient. */
    confirm(matchId: string, deposit: Deposit): Promise<Match>;
    /** Says that the patient is there. For patient. */
    checkIn(matchId: string): Promise<Match>;
    /** Begins the visit. For practitioner. */
    start(matchId: string): Promise<Match>;
    /** Ends the visit. For patient, practitioner. */
    stop(matchId: string): Promise<Match>;
    /** Says that the other side did not come. For patient, practitioner. */
    noShow(matchId: string): Promise<void>;
    /** Lists the open requests of a specialty that the caller serves, oldest first. For practitioner. */
    listOpen(specialty: Specialty, after: string, limit: number): Promise<Page<Request>>;
    /** Lists the caller's requests, oldest first. For patient. */
    listMine(after: string, limit: number): Promise<Page<Request>>;
    /** Lists the caller's matches, oldest first. For patient, practitioner. */
    listMatches(after: string, limit: number): Promise<Page<Match>>;
    /** Answers a match. For patient, practitioner. */
    getMatch(matchId: string): Promise<Match>;
    /** Answers how a practitioner works. For any member. */
    getProfile(practitionerId: string): Promise<Profile>;
    /** Answers how a practitioner's time is used. For practitioner, hospital-admin. */
    stats(practitionerId: string, from: number, until: number): Promise<Stats>;
  };
  channels: {
    /** Opens a channel to a practitioner and puts the caller's deposit in. For patient, insurer. */
    open(channel: NewChannel): Promise<Channel>;
    /** Puts the payee's deposit into a proposed channel. For practitioner. */
    accept(channelId: string): Promise<Channel>;
    /** Takes back a channel that nobody accepted. For patient, insurer. */
    cancel(channelId: string): Promise<Channel>;
    /** Puts more into a channel, from a division that both signed. For patient, insurer, practitioner. */
    topUp(channelId: string, amount: string, base: SignedState): Promise<Channel>;
    /** Lets somebody object for the caller. For patient, insurer, practitioner. */
    delegate(channelId: string, tower: string): Promise<Channel>;
    /** Says what the visit costs. For practitioner. */
    invoice(channelId: string, invoice: Invoice): Promise<Channel>;
    /** Pays the invoice out of the deposit and ends the channel. For patient, insurer. */
    payInvoice(channelId: string, hash: string): Promise<Channel>;
    /** Ends the channel at a state that both signed as the final one. For patient, insurer, practitioner. */
    closeCooperative(channelId: string, state: SignedState): Promise<Channel>;
    /** Begins to end the channel without the other side. For patient, insurer, practitioner. */
    closeUnilateral(channelId: string, close: Close): Promise<Channel>;
    /** Begins to end a channel whose time is over. For patient, insurer, practitioner. */
    expire(channelId: string): Promise<Channel>;
    /** Shows a state that the closer kept back. For patient, practitioner, insurer, researcher. */
    challenge(channelId: string, state: SignedState): Promise<Channel>;
    /** Counts one block of the window. For patient, practitioner, insurer, researcher. */
    witness(channelId: string): Promise<Beats>;
    /** Ends the channel when the window is over. For patient, practitioner, insurer, researcher. */
    finalize(channelId: string): Promise<Channel>;
    /** Answers a channel to its sides and their watchtowers. For patient, practitioner, insurer, researcher. */
    get(channelId: string): Promise<Channel>;
    /** Answers how many blocks of the window are counted. For patient, practitioner, insurer, researcher. */
    beats(channelId: string): Promise<Beats>;
    /** Lists the channels of which the caller is a side or a watchtower. For patient, practitioner, insurer, researcher. */
    listMine(after: string, limit: number): Promise<Page<Channel>>;
  };
  claims: {
    /** Registers a plan. For insurer. */
    registerPlan(plan: NewPlan): Promise<Plan>;
    /** Makes a patient a member. For insurer. */
    enroll(enrolment: NewEnrolment): Promise<Enrolment>;
    /** Answers whether a member is covered today, and the caller in the network. For patient, practitioner, insurer. */
    checkEligibility(enrolmentId: string): Promise<Eligibility>;
    /** Asks the insurer to authorise a service. For practitioner. */
    priorAuth(authorisation: NewAuthorisation): Promise<Authorisation>;
    /** Authorises a service until a day, in days since 1970, or does not. For insurer. */
    decidePriorAuth(authorisationId: string, decision: ("permit" | "deny"), until: number): Promise<Authorisation>;
    /** Answers what a provider asked to be authorised, with the insurer's answer, to both. For practitioner, insurer. */
    authorisation(authorisationId: string): Promise<Authorisation>;
    /** Answers whether Submit would take a claim, before its record is stored. For practitioner. */
    checkClaim(claim: NewClaim, options: Options): Promise<void>;
    /** Hands a claim in. For practitioner. */
    submit(claim: NewClaim, options: Options): Promise<Claim>;
    /** Decides who pays what of a claim. For insurer. */
    adjudicate(claimId: string, options: Options): Promise<Claim>;
    /** Asks for another decision, with corrected lines if need be. For patient, practitioner. */
    appeal(appeal: NewAppeal, options: Options): Promise<Claim>;
    /** Signs when the caller treated a patient. For practitioner. */
    signEncounter(encounterId: string, patientId: string, facts: string): Promise<Encounter>;
    /** Confirms that an encounter took place as the practitioner signed it. For patient. */
    confirmEncounter(encounterId: string): Promise<Encounter>;
    /** Flags a claim whose practitioner was in another encounter at the same time. For insurer. */
    reportOverlap(claimId: string, encounterId: string, options: Options): Promise<Claim>;
    /** Lets a flagged claim be paid. For insurer. */
    clearFlags(claimId: string): Promise<Claim>;
    /** Pays a practitioner for claims. For insurer. */
    remit(remittance: NewRemittance, options: Options): Promise<Remittance>;
    /** Proposes to a patient to pay in instalments. For insurer. */
    createPlan(plan: NewPaymentPlan, options: Options): Promise<PaymentPlan>;
    /** Marks an instalment whose days of grace are over. For insurer. */
    markLate(planId: string, number: number): Promise<PaymentPlan>;
    /** Asks for the whole rest, after three late instalments. For insurer. */
    default(planId: string): Promise<PaymentPlan>;
    /** Accepts a plan. For patient. */
    acceptPlan(planId: string): Promise<PaymentPlan>;
    /** Declines a plan. For patient. */
    declinePlan(planId: string): Promise<PaymentPlan>;
    /** Pays the next instalment. For patient. */
    payInstallment(payment: Payment): Promise<PaymentPlan>;
    /** Answers a payment plan to its patient or insurer. For patient, insurer. */
    paymentPlan(planId: string): Promise<PaymentPlan>;
    /** Lists the payment plans of the calling patient or insurer. For patient, insurer. */
    paymentPlans(after: string, limit: number): Promise<Page<PaymentPlan>>;
    /** Answers a payment to its insurer, and to who was paid. For practitioner, insurer. */
    remittance(remittanceId: string): Promise<Remittance>;
    /** Answers a claim to its parties. For patient, practitioner, insurer. */
    get(claimId: string): Promise<Claim>;
    /** Lists the claims of the calling patient, insurer or hospital. For patient, practitioner, insurer. */
    statement(after: string, limit: number, filter?: ClaimFilter): Promise<Page<Claim>>;
    /** Answers all decisions on a member's claims, in their order, to the insurer. For insurer. */
    decisions(enrolmentId: string): Promise<DecidedYear[]>;
    /** Says what a member has paid in other circles; in a circle it counts once insurer and then member have said it alike. For patient, insurer. */
    carrySums(carry: Carry): Promise<Carried>;
    /** Answers what was said so, to member and insurer. For patient, insurer. */
    carried(enrolmentId: string): Promise<Carried>;
  };
  governance: {
    /** Says how long records are kept, once two organisations have called it alike. For hospital-admin. */
    setRetentionPolicy(policy: NewRetentionPolicy): Promise<Motion>;
    /** Says under whose law an organisation keeps records, once two have called it alike. For hospital-admin. */
    setSeat(seat: Seat): Promise<Motion>;
    /** Lists the retention policies, by jurisdiction, kind and age. For any member. */
    getPolicies(after: string, limit: number): Promise<Page<RetentionPolicy>>;
    /** Sets rewards apart for patients who reach a goal. For insurer, researcher. */
    startCampaign(campaign: NewCampaign): Promise<Campaign>;
    /** Says that a patient reached the goal of a campaign. For practitioner, device. */
    attestGoal(attestation: GovernanceNewAttestation): Promise<GovernanceAttestation>;
    /** Pays the calling patient the reward of a goal that was attested. For patient. */
    claimReward(campaignId: string): Promise<GovernanceAttestation>;
    /** Takes back the rewards that nobody claimed in time. For insurer, researcher. */
    endCampaign(campaignId: string): Promise<Campaign>;
    /** Answers a campaign. For any member. */
    campaign(campaignId: string): Promise<Campaign>;
    /** Tells the calling patient everything that they have given out. For patient. */
    permissions(after: string, limit: number): Promise<Permissions>;
  };
  identity: {
    /** Registers the caller's organisation. For hospital-admin. */
    registerOrg(kind: ("hospital" | "insurer" | "research")): Promise<Org>;
    /** Lists the registered organisations. For any member. */
    orgs(): Promise<Org[]>;
    /** Registers a patient of the caller's hospital under a random pseudonym. For hospital-admin. */
    registerPatient(subjectId: string, keyHash: string): Promise<PublicSubject>;
    /** Registers a practitioner of the caller's hospital. For hospital-admin. */
    registerPractitioner(subjectId: string, keyHash: string): Promise<PublicSubject>;
    /** Registers an insurer, researcher, auditor, device or storage provider of the caller's organisation. For hospital-admin. */
    registerMember(subjectId: string, keyHash: string, role: Role): Promise<PublicSubject>;
    /** Stops a person of the caller's organisation. For hospital-admin. */
    suspend(subjectId: string): Promise<void>;
    /** Lets a suspended person act again. For hospital-admin. */
    reinstate(subjectId: string): Promise<void>;
    /** Writes a salted commitment to the caller's profile. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    upsertProfile(commitment: string): Promise<void>;
    /** Answers the caller's registration. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    me(): Promise<Subject>;
    /** Answers a person's public registration. For any member. */
    get(subjectId: string): Promise<PublicSubject>;
    /** Registers the caller's first encryption key, signed by the caller's certificate key. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    registerKey(registration: KeyRegistration): Promise<void>;
    /** Replaces the caller's encryption key by the next one of the chain. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    rotateKey(registration: KeyRegistration): Promise<void>;
    /** Revokes the caller's encryption key. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    revokeKey(kid: string): Promise<void>;
    /** Answers the chain of a person's encryption keys, oldest first. For any member. */
    keys(subjectId: string): Promise<EncryptionKey[]>;
    /** Names a practitioner of the caller's organisation for emergency access. For hospital-admin. */
    nameEmergency(subjectId: string): Promise<EmergencyRole>;
    /** Approves a practitioner whom another organisation named. For hospital-admin. */
    approveEmergency(subjectId: string): Promise<EmergencyRole>;
    /** Takes the right to emergency access back, by either organisation. For hospital-admin. */
    endEmergency(subjectId: string): Promise<void>;
    /** Registers the key to which the caller's organisation gets its shares of data keys for emergencies. For hospital-admin. */
    registerCustodian(registration: KeyRegistration): Promise<EncryptionKey>;
    /** Answers the key that an organisation registered as custodian. For any member. */
    custodian(msp: string): Promise<EncryptionKey>;
    /** Answers who named and approved a practitioner for emergencies. For any member. */
    emergency(subjectId: string): Promise<EmergencyRole>;
    /** Proposes a guardian for a patient of the caller's hospital. For hospital-admin. */
    addGuardian(guardian: NewGuardian): Promise<Guardian>;
    /** Approves a guardian, by another organisation or by the patient who gave a power of attorney. For patient, hospital-admin. */
    approveGuardian(patientId: string, guardianId: string): Promise<Guardian>;
    /** Takes a guardianship on. For patient. */
    acceptGuardian(patientId: string): Promise<Guardian>;
    /** Ends a guardianship before its time, and revokes the permits that the guardian gave. For patient, hospital-admin. */
    endGuardian(patientId: string, guardianId: string): Promise<Guardian>;
    /** Calls a function in the name of a patient whose guardian the caller is. For patient. */
    actFor(patientId: string, call: WardCall): Promise<Acted>;
    /** Lists who is or was a guardian of a patient, to those it concerns. For patient, hospital-admin. */
    guardians(patientId: string): Promise<Guardian[]>;
    /** Lists whose guardian the caller is now. For patient. */
    wards(): Promise<Guardian[]>;
    /** Names whom the caller trusts to agree to a new key. For patient. */
    setRecovery(contacts: RecoveryContacts): Promise<RecoveryContacts>;
    /** Asks for a new certificate key for a patient of the caller's hospital. For hospital-admin. */
    startRecovery(patientId: string, keyHash: string): Promise<Recovery>;
    /** Agrees to a patient's new key, as one of their contacts. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    voteRecovery(patientId: string, keyHash: string): Promise<Recovery>;
    /** Agrees to a patient's new key, as another organisation. For hospital-admin. */
    approveRecovery(patientId: string, keyHash: string): Promise<Recovery>;
    /** Ends the recovery of the caller's key: it is not lost. For patient. */
    vetoRecovery(): Promise<void>;
    /** Puts the calling key in the place of a lost one, with its first encryption key. For patient. */
    finishRecovery(patientId: string, registration: KeyRegistration): Promise<void>;
    /** Answers a recovery under way to those it concerns. For any member. */
    getRecovery(patientId: string): Promise<Recovery>;
    /** Vouches for a fact about a practitioner of another organisation. For hospital-admin. */
    attestProvider(attestation: NewAttestation): Promise<Attestation>;
    /** Says that what another organisation vouches for is wrong. For hospital-admin. */
    disputeAttestation(providerId: string, fact: Fact, org: string): Promise<Attestation>;
    /** Lists practitioners with what other organisations vouch for. For any member. */
    directory(after: string, limit: number): Promise<Page<Provider>>;
    /** Sets money apart for the organisations that check a fact about a practitioner. For patient, practitioner, insurer, researcher, storage-provider. */
    askVerification(verification: NewVerification): Promise<Verification>;
    /** Shares a reward among the organisations that checked in time. For patient, practitioner, insurer, researcher, storage-provider. */
    settleVerification(verificationId: string): Promise<Verification>;
    /** Notes by which contact a patient of the caller's hospital is found. For hospital-admin. */
    setContact(patientId: string, contact: string): Promise<void>;
    /** Answers which hospital to ask for somebody with this contact. For hospital-admin. */
    locate(contact: string): Promise<Located>;
  };
  links: {
    /** Makes a link to records of the caller. For patient. */
    share(link: LinksNewLink): Promise<LinksLink>;
    /** Counts an opening or a wrong passcode at the caller's portal; answers what is left. For hospital-admin. */
    open(linkId: string, decision: ("permit" | "deny")): Promise<LinksLink>;
    /** Ends a link of the caller. For patient. */
    revoke(linkId: string): Promise<LinksLink>;
    /** Answers a link of the caller or their portal. For patient, hospital-admin. */
    get(linkId: string): Promise<LinksLink>;
    /** Answers the caller's links, those that ended lately too. For patient. */
    mine(): Promise<LinksLink[]>;
  };
  passport: {
    /** Lets a practitioner of the caller's hospital sign passports. For hospital-admin. */
    nameIssuer(subjectId: string, address: string): Promise<Issuer>;
    /** Retires an issuer of the caller's hospital, or withdraws all that they signed. For hospital-admin. */
    endIssuer(keyHash: string, standing: ("active" | "retired" | "withdrawn")): Promise<Issuer>;
    /** Revokes a passport, by its issuer or an administrator of their hospital. For practitioner, hospital-admin. */
    revoke(keyHash: string, passportId: string): Promise<Issuer>;
    /** Lists all issuers. For any member. */
    issuers(after: string, limit: number): Promise<Page<Issuer>>;
    /** Answers an issuer's revoked passports. For any member. */
    revoked(keyHash: string): Promise<string[]>;
  };
  questions: {
    /** Opens a pool that the caller's organisation may ask. For researcher, practitioner. */
    openPool(pool: NewPool): Promise<Pool>;
    /** Agrees to a pool for the caller's hospital, and says who answers. For hospital-admin. */
    nameAnswerer(poolId: string, subjectId: string): Promise<Pool>;
    /** Lets the calling patient be counted in a pool. For patient. */
    join(poolId: string): Promise<Pool>;
    /** Takes that back. For patient. */
    leave(poolId: string): Promise<void>;
    /** Lists all pools. For patient, practitioner, researcher, hospital-admin, regulator. */
    pools(after: string, limit: number): Promise<Page<Pool>>;
    /** Lists the pools in which the calling patient is counted. For patient. */
    joined(after: string, limit: number): Promise<Page<string>>;
    /** Lists whom the caller counts for a pool. For practitioner. */
    members(poolId: string, after: string, limit: number): Promise<Page<string>>;
    /** Asks a pool's hospitals, and pays from its budget. For researcher, practitioner. */
    ask(question: NewQuestion): Promise<Question>;
    /** Gives the masked part of the caller's hospital, once. For practitioner. */
    answer(questionId: string, numbers: string): Promise<void>;
    /** Answers a question and its parts so far, to asker and answerers. For researcher, practitioner. */
    get(questionId: string): Promise<Answered>;
    /** Lists the questions that the caller has asked, or has to answer. For researcher, practitioner. */
    mine(after: string, limit: number): Promise<Page<string>>;
  };
  research: {
    /** Publishes a study and sets all its rewards apart. For researcher. */
    publishStudy(study: NewStudy): Promise<Study>;
    /** Approves or rejects a study for the ethics board. For regulator. */
    approve(studyId: string, decision: ("permit" | "deny")): Promise<Study>;
    /** Takes back the rewards that nobody earned. For researcher. */
    settle(studyId: string): Promise<Study>;
    /** Answers a study. For patient, practitioner, researcher, regulator. */
    get(studyId: string): Promise<Study>;
    /** Lists the studies. For patient, practitioner, researcher, regulator. */
    list(after: string, limit: number): Promise<Page<Study>>;
    /** Offers a place in a study to a patient. For patient, practitioner. */
    offer(studyId: string, patientId: string, place: number): Promise<Party>;
    /** Joins a study: consents to its use of data and is paid. For patient. */
    accept(acceptance: Acceptance): Promise<Party>;
    /** Does not join a study. For patient. */
    decline(studyId: string): Promise<Party>;
    /** Leaves a study. For patient. */
    withdraw(studyId: string): Promise<Party>;
    /** Lists the studies that the calling patient was offered. For patient. */
    listMine(after: string, limit: number): Promise<Page<Party>>;
    /** Gives a de-identified record to a study. For patient, practitioner. */
    contribute(studyId: string, recordId: string): Promise<Contribution>;
    /** Lists the records of those who take part now. For researcher. */
    collect(studyId: string, after: string, limit: number): Promise<Page<Contribution>>;
    /** Asks the hospitals how many patients fit. For researcher. */
    search(search: NewSearch): Promise<Search>;
    /** Answers a search for the caller's hospital. For practitioner. */
    answerSearch(searchId: string, count: number): Promise<ResearchAnswer>;
    /** Lists the hospitals' answers to a search. For researcher. */
    answers(searchId: string, after: string, limit: number): Promise<Page<ResearchAnswer>>;
  };
  storage: {
    /** Registers the caller as a provider, or changes its terms. For storage-provider. */
    registerProvider(provider: NewProvider): Promise<StorageProvider>;
    /** Takes no more objects. For storage-provider. */
    exit(): Promise<void>;
    /** Says how long a retrieval took. For patient, practitioner, insurer, researcher. */
    reportLatency(providerId: string, ms: number): Promise<void>;
    /** Lists what the calling provider keeps, and the challenges of it. For storage-provider. */
    listDuties(after: string, limit: number): Promise<Page<Duty>>;
    /** Lists the providers. For any member. */
    listProviders(after: string, limit: number): Promise<Page<StorageProvider>>;
    /** Puts a deposit in, out of which providers are paid. For patient, practitioner, insurer, researcher. */
    buyQuota(quota: NewQuota): Promise<Quota>;
    /** Gives the rest of a quota's deposit back. For patient, practitioner, insurer, researcher. */
    closeQuota(quotaId: string): Promise<Quota>;
    /** Answers a quota. For patient, practitioner, insurer, researcher. */
    getQuota(quotaId: string): Promise<Quota>;
    /** Pays the provider for an epoch in which it proved an object. For storage-provider. */
    settle(objectId: string, epoch: number): Promise<string>;
    /** Places an object with providers. For patient, practitioner, insurer, researcher. */
    place(object: NewObject): Promise<Object>;
    /** Says that the provider has checked the bytes and keeps them. For storage-provider. */
    keep(objectId: string): Promise<void>;
    /** Gives copies that were lost to other providers. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    repair(objectId: string): Promise<Object>;
    /** Ends the keeping of an object. For patient, practitioner, insurer, researcher. */
    remove(objectId: string): Promise<void>;
    /** Gives up an object that nobody pays for any more. For storage-provider. */
    drop(objectId: string): Promise<void>;
    /** Answers an object and its copies to its owner and its providers. For patient, practitioner, insurer, researcher, storage-provider. */
    getObject(objectId: string): Promise<Object>;
    /** Opens a challenge of a copy, with a commitment to random bits. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    challenge(challenge: NewChallenge): Promise<Challenge>;
    /** Adds a third organisation's random bits. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    draw(challengeId: string, nonce: string): Promise<Challenge>;
    /** Shows the challenger's bits, which decides the block. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    reveal(challengeId: string, nonce: string): Promise<Challenge>;
    /** Shows the block that is asked for, in the transient field block. For storage-provider. */
    respond(proof: BlockProof, options: Options): Promise<Challenge>;
    /** Ends a challenge whose next step was not done in time. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    lapse(challengeId: string): Promise<Challenge>;
    /** Answers a challenge. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    getChallenge(challengeId: string): Promise<Challenge>;
  };
  telemetry: {
    /** Asks a device of the patient's home to measure the patient. For patient. */
    linkDevice(link: NewLink): Promise<Link>;
    /** Takes a link on and begins its chain. For device. */
    acceptLink(linkId: string): Promise<Link>;
    /** Ends a link. For patient, device. */
    unlinkDevice(linkId: string): Promise<void>;
    /** Adds a signed batch to the chain of a link. For device. */
    anchor(batch: NewBatch): Promise<void>;
    /** Sets a sealed rule for a link. For practitioner. */
    setRule(rule: NewRule): Promise<Rule>;
    /** Ends a rule. For practitioner, patient. */
    endRule(ruleId: string): Promise<void>;
    /** Says that a rule fired, with the proof of its sample. For device. */
    raiseAlert(alert: NewAlert): Promise<Alert>;
    /** Acknowledges an alert. For practitioner. */
    ack(alertId: string): Promise<Alert>;
    /** Lifts an alert that nobody acknowledged in time. For patient, device, practitioner. */
    escalate(alertId: string): Promise<Alert>;
    /** Checks that a sample is in an anchored batch. For patient, device, practitioner. */
    proveSample(proof: SampleProof): Promise<TelemetryProven>;
    /** Answers a link and the end of its chain. For patient, device, practitioner. */
    getLink(linkId: string): Promise<{ link: Link; tip: Tip }>;
    /** Lists the batches of a link, oldest first. For patient, device, practitioner. */
    listBatches(linkId: string, after: string, limit: number): Promise<Page<Batch>>;
    /** Lists the alerts of a link, oldest first. For patient, device, practitioner. */
    listAlerts(linkId: string, after: string, limit: number): Promise<Page<Alert>>;
  };
  token: {
    /** Fixes the rules of the token, once two organisations have called it alike. For hospital-admin. */
    init(settings: NewSettings): Promise<Motion>;
    /** Issues money to a person, once two organisations have called it alike. For hospital-admin. */
    mint(mint: NewMoney): Promise<Motion>;
    /** Destroys the caller's money. For patient, practitioner, insurer, researcher, storage-provider. */
    burn(currency: Currency, amount: string): Promise<void>;
    /** Gives the caller's money to somebody. For patient, practitioner, insurer, researcher, storage-provider. */
    transfer(to: string, currency: Currency, amount: string): Promise<void>;
    /** Lets somebody take up to an amount of the caller's money. For patient, practitioner, insurer, researcher, storage-provider. */
    approve(allowance: NewAllowance): Promise<void>;
    /** Gives money of somebody who allowed it to the caller. For patient, practitioner, insurer, researcher, storage-provider. */
    transferFrom(transfer: TransferFrom): Promise<void>;
    /** Folds waiting credits of the caller into the settled balance. For patient, practitioner, insurer, researcher, storage-provider. */
    compact(fold: Fold): Promise<void>;
    /** Folds what was destroyed, so that the supply is quickly told. For hospital-admin. */
    compactBurnt(fold: Fold): Promise<void>;
    /** Lists what was destroyed and is not folded yet. For any member. */
    burnt(currency: Currency, limit: number): Promise<Waiting[]>;
    /** Sets the caller's money apart for somebody. For patient, practitioner, insurer, researcher, storage-provider. */
    hold(hold: NewHold): Promise<Hold>;
    /** Pays out what was set apart, or gives it back. For patient, practitioner, insurer, researcher, storage-provider. */
    releaseHold(holdId: string, release: ("pay" | "refund")): Promise<Hold>;
    /** Answers what lies in an account, to its owner or an auditor of their organisation. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    balanceOf(subjectId: string, currency: Currency): Promise<Balance>;
    /** Answers how much of a currency there is. For any member. */
    totalSupply(currency: Currency): Promise<Balance>;
    /** Answers the rules of the token and the id of the network. For any member. */
    settings(): Promise<Settings>;
    /** Lists credits of the caller that are not folded yet. For patient, practitioner, insurer, researcher, storage-provider. */
    incoming(currency: Currency, limit: number): Promise<Waiting[]>;
    /** Lists the movements on the caller's account, oldest first by the signers' clocks. For patient, practitioner, insurer, researcher, storage-provider. */
    statement(currency: Currency, after: string, limit: number): Promise<Page<TokenEntry>>;
    /** Records that fiat money was paid, signed by payer and payee. For patient, practitioner, insurer, researcher, storage-provider. */
    recordReceipt(receipt: NewReceipt): Promise<Receipt>;
    /** Answers a receipt to its payer or payee. For patient, practitioner, insurer, researcher, storage-provider. */
    receipt(receiptId: string): Promise<Receipt>;
    /** Answers the id under which the caller's next note is good on this channel. For patient, practitioner, insurer, researcher, storage-provider. */
    nextNote(): Promise<string>;
    /** Destroys CARE of the caller, for a note that a circle redeems. For patient, practitioner, insurer, researcher, storage-provider. */
    writeNote(noteId: string, amount: string): Promise<void>;
    /** Answers a note to its owner. For patient, practitioner, insurer, researcher, storage-provider. */
    note(noteId: string): Promise<Note>;
    /** Gives the caller the CARE of their next note. For patient, practitioner, insurer, researcher, storage-provider. */
    redeemNote(): Promise<Note>;
  };
}

export type Options = { transient?: { [name: string]: Uint8Array<ArrayBuffer> | string }; endorsers?: string[] };
export type Page<T> = { items: T[]; next: string };
export type Acceptance = {
  grant: string;
  study: string;
  use: Consented;
};
export type Act = "open" | "add" | "addVersion" | "hide" | "unhide" | "retract" | "erase" | "transfer" | "grant" | "revoke" | "amend" | "refer" | "acceptReferral" | "endReferral" | "request" | "reject" | "link" | "unlink" | "setEmergency" | "breakGlass" | "review" | "claim" | "adjudicate" | "anchor" | "acceptGuardian" | "endGuardian" | "setRecovery" | "vetoRecovery" | "recover" | "mandate" | "endMandate";
export type Acted = {
  answer?: string | null;
  done: boolean;
};
export type Alert = {
  acknowledged?: number | null;
  at: number;
  by?: string | null;
  id: string;
  index: number;
  leaf: string;
  level: number;
  link: string;
  rule: string;
  seq: number;
  severity: ("notice" | "warning" | "critical");
};
export type Amendment = {
  delegate?: number | null;
  id: string;
  purposes?: Purpose[] | null;
  scope?: NewScope | null;
  until?: number | null;
  verbs?: Verb[] | null;
};
export type Answer = {
  decision: ("permit" | "deny");
};
export type Answered = {
  parts: Part[];
  question: Question;
};
export type AppointmentsNewRequest = {
  condition?: Condition | null;
  id: string;
  specialty: Specialty;
  terms: AppointmentsTerms;
  urgency: number;
};
export type AppointmentsReason = "continuity" | "expertise" | "asked-for" | "logistics";
export type AppointmentsTerms = {
  languages: string[];
  minutes: number;
  mode: ("in-person" | "video" | "phone");
  pay: Pay;
  periods: Period[];
  prefs: string[];
  reach: Reach[];
};
export type Attempt = {
  access: RecordAccess;
  record?: Record | null;
};
export type Attestation = {
  at: number;
  commitment: string;
  disputedBy: string[];
  org: string;
  payTo?: string | null;
  until: number;
};
export type Attested = {
  attested: number;
  commitment: string;
  disputed: number;
  fact: Fact;
};
export type Authorisation = {
  asked: number;
  decision?: ("permit" | "deny") | null;
  enrolment: string;
  id: string;
  insurer: string;
  practitioner: string;
  provider: string;
  service: string;
  until?: number | null;
};
export type Balance = {
  amount: string;
  currency: Currency;
};
export type Batch = {
  at: number;
  batch: NewBatch;
  late: boolean;
};
export type BatchHead = {
  at: number;
  family: Specialty;
  id: string;
  org: string;
  requests: number;
  slots: number;
};
export type BatchPart = {
  demands: Demand[];
  supplies: Supply[];
};
export type BatchResult = {
  at: number;
  fairness: Fairness;
  lapsed: string[];
  proof: Handed;
  solvedHere: boolean;
  total: string;
};
export type Beats = {
  count: number;
};
export type BlockProof = {
  challenge: string;
  path: string[];
};
export type Campaign = {
  attesters: string[];
  currency: Currency;
  ended?: number | null;
  funder: string;
  id: string;
  reward: string;
  rewards: number;
  terms: string;
  until: number;
};
export type Carried = {
  agreed: Carry[];
  proposed?: Carry | null;
};
export type Carry = {
  deductible: number;
  enrolment: string;
  outOfPocket: number;
  year: number;
};
export type Challenge = {
  block?: number | null;
  challenger: string;
  drawer?: string | null;
  drawn?: string | null;
  due: number;
  epoch: number;
  opened: NewChallenge;
  org: string;
  status: ChallengeStatus;
};
export type ChallengeStatus = "open" | "drawn" | "asked" | "passed" | "failed" | "void";
export type Channel = {
  appointment?: string | null;
  base: State;
  closing?: Closing | null;
  currency: Currency;
  depositPayee: string;
  depositPayer: string;
  expires: number;
  funding: number;
  id: string;
  invoice?: Invoice | null;
  mode: ("uni" | "bi");
  opened: number;
  paidPayee?: string | null;
  paidPayer?: string | null;
  payee: string;
  payeeHome: string;
  payeeKey: string;
  payer: string;
  payerHome: string;
  payerKey: string;
  penaltyBps: number;
  rate: string;
  status: ChannelStatus;
  towerPayee?: string | null;
  towerPayer?: string | null;
  windowBlocks: number;
  windowSeconds: number;
};
export type ChannelStatus = "proposed" | "open" | "invoiced" | "closing" | "closed" | "penalised" | "expired" | "cancelled";
export type Claim = {
  appeal?: string | null;
  authorisations: string[];
  billed?: string | null;
  decided?: number | null;
  encounter?: string | null;
  enrolment: string;
  flags: ("unsigned" | "meter" | "overlap")[];
  id: string;
  insurer: string;
  lines: string;
  outcome?: string | null;
  patient: string;
  plan: string;
  practitioner: string;
  provider: string;
  record: string;
  remitted?: string | null;
  round: number;
  status: ("submitted" | "adjudicated" | "appealed");
  submitted: number;
};
export type ClaimFilter = {
  from?: number | null;
  states?: ("submitted" | "adjudicated" | "appealed")[] | null;
  unpaid?: boolean | null;
  until?: number | null;
};
export type Close = {
  pending?: boolean | null;
  state?: SignedState | null;
};
export type Closing = {
  closer: ("payer" | "payee");
  disputeUntil: number;
  expired: boolean;
  pending: boolean;
  shown?: ("announced" | "newer") | null;
  state: State;
};
export type Condition = {
  cid: string;
  commitment: string;
};
export type Consented = {
  conditions: Keep[];
  diseases: string[];
  permission: ResearchPurpose;
};
export type Contribution = {
  at: number;
  patient: string;
  record: string;
  study: string;
};
export type Currency = "CARE" | "CREDIT" | "USD" | "EUR";
export type Custodian = {
  key: EncryptionKey;
  org: string;
  share: number;
};
export type Custody = {
  at: number;
  author: string;
  cid: string;
  org: string;
  record: string;
  size: number;
  version: number;
};
export type DecidedYear = {
  decisions: PastDecision[];
  sums: Sums;
  year: number;
};
export type Demand = {
  bumps: number;
  excluded: string[];
  id: string;
  languages: string[];
  minutes: number;
  mode: ("in-person" | "video" | "phone");
  pay: Pay;
  periods: Period[];
  prefs: string[];
  reach: Reach[];
  seen: string[];
  specialty: Specialty;
  urgency: number;
  waited: number;
};
export type Deposit = {
  amount: string;
  mode: ("uni" | "bi");
  payeeAmount?: string | null;
};
export type Duty = {
  challenge?: Challenge | null;
  object: Object;
};
export type Eligibility = {
  covered: boolean;
  inNetwork: boolean;
  plan: string;
  schedule: string;
};
export type Emergency = {
  at: number;
  by: string;
  full: boolean;
  home: string;
  id: string;
  org: string;
  patient: string;
  reason: string;
  review?: Review | null;
};
export type EmergencyPreset = {
  mode: ("allow" | "summary" | "forbid");
  summary: string[];
};
export type EmergencyRole = {
  approvedBy?: string | null;
  ended?: number | null;
  named: number;
  org: string;
  subject: string;
};
export type Encounter = {
  confirmed?: number | null;
  facts: string;
  id: string;
  patient: string;
  practitioner: string;
  provider: string;
  signed: number;
};
export type EncryptionKey = {
  recoveredFrom?: string | null;
  registered: number;
  registration: KeyRegistration;
  revoked?: number | null;
  signer: string;
  signerKey: string;
};
export type EndedAccess = {
  denial: Grant;
  revoked: string[];
};
export type Enrolment = {
  from: number;
  id: string;
  insurer: string;
  member: string;
  plan: string;
  registered: number;
  secret: string;
  until: number;
};
export type Entry = {
  act: Act;
  actor: string;
  at: number;
  decision: ("permit" | "deny");
  grants: string[];
  object: string;
  onBehalfOf?: string | null;
  org: string;
  patient?: string | null;
  purpose?: Purpose | null;
  tx: string;
};
export type Explanation = {
  decision: ("permit" | "deny");
  grants: string[];
  reason: Reason;
};
export type Fact = "licence" | "specialty" | "location" | "contact" | "network";
export type Fairness = {
  jain: number;
  longest: number;
  longestLeft: number;
  matched: number;
  requests: number;
};
export type Fold = {
  currency: Currency;
  transactions: string[];
};
export type Gap = "power" | "network" | "sensor" | "taken-off" | "clock";
export type GovernanceAttestation = {
  at: number;
  by: string;
  campaign: string;
  evidence: string;
  number: number;
  paid?: number | null;
  patient: string;
};
export type GovernanceNewAttestation = {
  campaign: string;
  evidence: string;
  number: number;
  patient: string;
};
export type Grant = {
  created: number;
  delegate?: number | null;
  effect: ("permit" | "deny");
  from: number;
  grantee: Grantee;
  id: string;
  parent?: string | null;
  patient: string;
  purposes: Purpose[];
  revoked?: number | null;
  scope: Scope;
  until: number;
  verbs: Verb[];
};
export type Grantee = { subject: string } | { org: string } | { org: string; role: Role } | { group: string };
export type Guardian = {
  accepted?: number | null;
  approvedBy?: string | null;
  basis: ("parent" | "court" | "poa");
  consented?: number | null;
  ended?: number | null;
  evidence: string;
  exceptTags: string[];
  guardian: string;
  home: string;
  id: string;
  jointly: boolean;
  patient: string;
  powers: Power[];
  until: number;
};
export type Handed = {
  prices: string[];
  slots: number[];
};
export type Hold = {
  amount: string;
  beneficiary: string;
  currency: Currency;
  id: string;
  owner: string;
  released?: ("pay" | "refund") | null;
  until: number;
};
export type Instalment = {
  amount: number;
  due: number;
  late: boolean;
  paid?: number | null;
};
export type Intended = {
  disease?: string | null;
  keeps: Keep[];
  purpose: ResearchPurpose;
};
export type Invoice = {
  extras: string;
  hash: string;
  meterSeconds: number;
  total: string;
};
export type Issuer = {
  address: string;
  key: string;
  org: string;
  revoked: number;
  since: number;
  spki: string;
  standing: ("active" | "retired" | "withdrawn");
  subject: string;
};
export type Keep = "DUO:0000015" | "DUO:0000018" | "DUO:0000019" | "DUO:0000020" | "DUO:0000021" | "DUO:0000029" | "DUO:0000044" | "DUO:0000045" | "DUO:0000046";
export type Kept = {
  holds: LegalHold[];
  until?: number | null;
};
export type KeyRegistration = {
  key: string;
  kid: string;
  previous?: string | null;
  seq: number;
  signature: string;
  suite: number;
};
export type Kind = "clinical" | "imaging" | "administrative" | "telemetry" | "research";
export type LegalHold = {
  at: number;
  by: string[];
  order: string;
  released: string[];
};
export type Link = {
  device: string;
  from: number;
  home: string;
  id: string;
  patient: string;
  status: ("proposed" | "active" | "ended");
  until: number;
};
export type Linked = {
  group: string;
  subject: string;
};
export type LinksLink = {
  id: string;
  openings: number;
  patient: string;
  portal: string;
  records: string[];
  status: ("open" | "paused" | "ended");
  tries: number;
  until: number;
  versions: number[];
};
export type LinksNewLink = {
  id: string;
  openings: number;
  portal: string;
  records: string[];
  until: number;
};
export type ListAccess = {
  at: number;
  claimed: string[];
  decision: ("permit" | "deny");
  epoch: number;
  grants: Grant[];
  groups: string[];
  patient: string;
  purpose: Purpose;
  reader: string;
};
export type Located = {
  home: string;
};
export type Mandate = {
  approvedBy?: string | null;
  auditor: string;
  ended?: number | null;
  givenBy: string;
  id: string;
  org?: string | null;
  patient?: string | null;
  purpose: Purpose;
  since: number;
  until: number;
};
export type Match = {
  accepted?: number | null;
  arrived?: number | null;
  batch?: string | null;
  channel?: string | null;
  end: number;
  home: string;
  id: string;
  made: number;
  patient: string;
  pick?: Pick | null;
  practitioner: string;
  rate: number;
  request: string;
  score: Score;
  slot: string;
  start: number;
  started?: number | null;
  status: MatchStatus;
  stopped?: number | null;
};
export type MatchStatus = "offered" | "accepted" | "confirmed" | "checked-in" | "running" | "done" | "declined" | "released" | "cancelled" | "patient-absent" | "doctor-absent";
export type Motion = {
  approvals: string[];
  content: string;
  done: boolean;
  id: string;
  moved: number;
};
export type Move = {
  accepted?: number | null;
  after: string;
  stage: number;
  to: string;
};
export type Movement = "mint" | "burn" | "transfer" | "hold" | "payout" | "refund";
export type NewAlert = {
  id: string;
  index: number;
  leaf: string;
  path: string[];
  rule: string;
  seq: number;
};
export type NewAllowance = {
  amount: string;
  currency: Currency;
  expected: string;
  spender: string;
};
export type NewAppeal = {
  authorisations?: string[] | null;
  claim: string;
  grounds: string;
  lines?: string | null;
};
export type NewAttestation = {
  commitment: string;
  fact: Fact;
  payTo?: string | null;
  provider: string;
  until: number;
};
export type NewAuthorisation = {
  enrolment: string;
  id: string;
  service: string;
};
export type NewBatch = {
  cid: string;
  from: number;
  gap?: Gap | null;
  link: string;
  prevHash: string;
  root: string;
  samples: number;
  seq: number;
  signature: string;
  to: number;
};
export type NewCampaign = {
  attesters: string[];
  currency: Currency;
  id: string;
  reward: string;
  rewards: number;
  terms: string;
  until: number;
};
export type NewChallenge = {
  commitment: string;
  id: string;
  object: string;
  provider: string;
};
export type NewChannel = {
  appointment?: string | null;
  currency: Currency;
  depositPayee: string;
  depositPayer: string;
  expires: number;
  mode: ("uni" | "bi");
  payee: string;
  penaltyBps?: number | null;
  rate: string;
  windowBlocks?: number | null;
  windowSeconds?: number | null;
};
export type NewClaim = {
  authorisations?: string[] | null;
  encounter?: string | null;
  enrolment: string;
  id: string;
  lines: string;
  record: string;
};
export type NewEmergency = {
  full: boolean;
  id: string;
  patient: string;
  reason: string;
};
export type NewEnrolment = {
  from: number;
  id: string;
  member: string;
  plan: string;
  secret: string;
  until: number;
};
export type NewGrant = {
  delegate?: number | null;
  effect?: ("permit" | "deny") | null;
  from?: number | null;
  grantee: Grantee;
  id: string;
  purposes: Purpose[];
  scope?: NewScope | null;
  until: number;
  verbs: Verb[];
};
export type NewGuardian = {
  basis: ("parent" | "court" | "poa");
  evidence: string;
  exceptTags?: string[] | null;
  guardian: string;
  id: string;
  jointly?: boolean | null;
  patient: string;
  powers: Power[];
  untilDay: number;
};
export type NewHold = {
  amount: string;
  beneficiary: string;
  currency: Currency;
  id: string;
  until: number;
};
export type NewLink = {
  device: string;
  id: string;
  until: number;
};
export type NewMandate = {
  auditor: string;
  id: string;
  org?: string | null;
  purpose: Purpose;
  since: number;
  until: number;
};
export type NewMoney = {
  amount: string;
  currency: Currency;
  id: string;
  to: string;
};
export type NewObject = {
  cid: string;
  copies: number;
  id: string;
  priceMax?: number | null;
  quota: string;
  residency: string[];
  root: string;
  size: number;
};
export type NewPaymentPlan = {
  claims: string[];
  count: number;
  currency: Currency;
  fee: number;
  firstDue: number;
  graceDays: number;
  id: string;
  intervalDays: number;
  lateFee: number;
  patient: string;
  principal: number;
};
export type NewPlan = {
  id: string;
  network: string[];
  schedule: string;
  terms: Terms;
};
export type NewPool = {
  budget: number;
  exact: boolean;
  hospitals: string[];
  id: string;
  smallest: number;
};
export type NewProvider = {
  capacity: number;
  jurisdiction: string;
  price: number;
  region: string;
};
export type NewQuestion = {
  cells: number;
  epsilon?: number | null;
  id: string;
  pool: string;
  sealed: SealedQuestion;
};
export type NewQuota = {
  bytes: number;
  deposit: string;
  epochs: number;
  id: string;
};
export type NewReceipt = {
  amount: string;
  currency: Currency;
  id: string;
  paid: number;
  payee: string;
  payeeSignature: string;
  payer: string;
  payerSignature: string;
  reference: string;
};
export type NewRecord = {
  cid: string;
  commitment: string;
  dataKey: string;
  id: string;
  patient: string;
  size: number;
  suite: number;
  tags?: string[] | null;
};
export type NewReferral = {
  delegate?: number | null;
  grant: string;
  id: string;
  purposes: Purpose[];
  scope?: NewScope | null;
  to: string;
  until: number;
  verbs: Verb[];
};
export type NewRemittance = {
  claims: string[];
  id: string;
  receipt?: string | null;
};
export type NewRequest = {
  delegate?: number | null;
  from?: number | null;
  id: string;
  patient: string;
  purposes: Purpose[];
  scope?: NewScope | null;
  until: number;
  verbs: Verb[];
};
export type NewRetention = {
  kind: Kind;
  record: string;
  until?: number | null;
};
export type NewRetentionPolicy = {
  id: string;
  jurisdiction: string;
  kind: Kind;
  minorsUntilAge: number;
  years: number;
};
export type NewRule = {
  cid: string;
  commitment: string;
  id: string;
  link: string;
  severity: ("notice" | "warning" | "critical");
};
export type NewScope = {
  createdFrom?: number | null;
  createdUntil?: number | null;
  exceptRecords?: string[] | null;
  exceptTags?: string[] | null;
  records?: string[] | null;
  tags?: string[] | null;
};
export type NewSearch = {
  id: string;
  query: string;
  study: string;
};
export type NewSettings = {
  careCap: string;
  creditCap: string;
  id: string;
  network: string;
};
export type NewSlot = {
  end: number;
  id: string;
  mode: ("in-person" | "video" | "phone");
  start: number;
};
export type NewStudy = {
  currency: Currency;
  ethics: string;
  id: string;
  places: number;
  protocol: string;
  reward: string;
  smallest?: number | null;
  until: number;
  use: Intended;
};
export type NewVerification = {
  amount: string;
  fact: Fact;
  id: string;
  provider: string;
  until: number;
};
export type NewVersion = {
  cid: string;
  commitment: string;
  dataKey: string;
  id: string;
  size: number;
  suite: number;
  version: number;
};
export type Note = {
  amount: string;
  owner: string;
};
export type Object = {
  owner: string;
  placed: NewObject;
  replicas: Replica[];
};
export type Org = {
  kind: ("hospital" | "insurer" | "research");
  msp: string;
  registered: number;
};
export type Part = {
  numbers: string;
  org: string;
};
export type Party = {
  accepted?: number | null;
  by: string;
  ended?: number | null;
  grant?: string | null;
  patient: string;
  place: number;
  status: PartyStatus;
  study: string;
  until: number;
  use?: Consented | null;
};
export type PartyStatus = "offered" | "accepted" | "declined" | "expired" | "withdrawn";
export type PastDecision = {
  claim: Claim;
  paid: string;
};
export type Pay = { insurance: string } | { budget: number };
export type Payment = {
  amount: number;
  number: number;
  plan: string;
  receipt?: string | null;
};
export type PaymentPlan = {
  creditor: string;
  instalments: Instalment[];
  insurer: string;
  status: PaymentPlanStatus;
  terms: NewPaymentPlan;
};
export type PaymentPlanStatus = "proposed" | "declined" | "active" | "defaulted" | "paid";
export type Period = {
  end: number;
  start: number;
};
export type Permission = {
  grant: Grant;
  members: string[];
  origin: ("given" | "referred" | "emergency");
};
export type Permissions = {
  emergency: EmergencyPreset;
  home: string;
  items: Permission[];
  next: string;
  patient: string;
};
export type Pick = {
  free: number;
  rank: number;
  reason?: AppointmentsReason | null;
};
export type Plan = {
  clerk: string;
  id: string;
  insurer: string;
  network: string[];
  registered: number;
  schedule: string;
  terms: Terms;
};
export type Pool = {
  budget: number;
  exact: boolean;
  exactQuestion?: string | null;
  hospitals: PoolHospital[];
  id: string;
  org: string;
  smallest: number;
  spent: number;
};
export type PoolHospital = {
  answerer?: string | null;
  org: string;
};
export type Power = "records" | "consent" | "appointments" | "trail";
export type Profile = {
  dailyCap: number;
  inNetwork: string[];
  languages: string[];
  rate: number;
};
export type Proven = {
  fairness: Fairness;
  total: string;
};
export type Provider = {
  facts: Attested[];
  org: string;
  provider: string;
};
export type PublicSubject = {
  active: boolean;
  encryptionKey?: EncryptionKey | null;
  id: string;
  keyHash: string;
  msp: string;
  role: Role;
};
export type Purpose = "TREAT" | "ETREAT" | "HPAYMT" | "HOPERAT" | "HRESCH" | "PATRQT";
export type Question = {
  asked: number;
  cells: number;
  epsilon?: number | null;
  id: string;
  parties: QuestionParty[];
  pool: string;
  sealed: SealedQuestion;
  smallest: number;
};
export type QuestionParty = {
  key: EncryptionKey;
  org: string;
  subject: string;
};
export type Quota = {
  bytes: number;
  closed: boolean;
  committed: string;
  deposit: string;
  id: string;
  owner: string;
  paid: string;
  until: number;
  used: number;
};
export type Reach = {
  bucket: number;
  org: string;
};
export type Reason = "owner" | "purpose" | "hidden" | "denied" | "granted" | "default";
export type Receipt = {
  receipt: NewReceipt;
  recorded: number;
  spent?: string | null;
};
export type Recipient = {
  key: EncryptionKey;
  subject: string;
};
export type Record = {
  author: string;
  cid: string;
  commitment: string;
  created: number;
  dataKey: string;
  hidden: boolean;
  home: string;
  id: string;
  keepers: string[];
  org: string;
  owner: string;
  size: number;
  status: ("active" | "retracted" | "erased");
  suite: number;
  tags: string[];
  version: number;
};
export type RecordAccess = {
  at: number;
  dataKey?: string | null;
  decision: ("permit" | "deny");
  epoch: number;
  expires: number;
  form: number;
  from: number;
  reader: string;
  recipient?: string | null;
  record: string;
  version: number;
};
export type Recovery = {
  approvedBy?: string | null;
  contacts: RecoveryContacts;
  keyHash: string;
  patient: string;
  started: number;
  votes: string[];
};
export type RecoveryContacts = {
  contacts: string[];
  needed: number;
};
export type Referral = {
  at: number;
  from: string;
  grant: Grant;
  status: ("offered" | "accepted" | "ended");
  to: string;
};
export type Remittance = {
  at: number;
  claims: string[];
  clerk: string;
  currency: Currency;
  id: string;
  insurer: string;
  practitioner: string;
  receipt?: string | null;
  total: string;
};
export type Replica = {
  cost: string;
  failed: number;
  payable: number;
  provider: string;
  since: number;
  status: ("assigned" | "kept");
};
export type Request = {
  bumps: number;
  condition?: Condition | null;
  created: number;
  declines: number;
  excluded: string[];
  home: string;
  id: string;
  matched?: string | null;
  patient: string;
  specialty: Specialty;
  status: RequestStatus;
  terms: AppointmentsTerms;
  urgency: number;
};
export type RequestStatus = "open" | "matched" | "served" | "closed";
export type ResearchAnswer = {
  at: number;
  count: number;
  msp: string;
};
export type ResearchPurpose = "DUO:0000004" | "DUO:0000042" | "DUO:0000006" | "DUO:0000007" | "DUO:0000011";
export type Retention = {
  kind: Kind;
  until: number;
};
export type RetentionPolicy = {
  jurisdiction: string;
  kind: Kind;
  minorsUntilAge: number;
  since: number;
  years: number;
};
export type Review = {
  at: number;
  by: string;
  org: string;
  outcome: ("justified" | "unjustified");
};
export type Role = "patient" | "practitioner" | "hospital-admin" | "insurer" | "researcher" | "auditor" | "device" | "storage-provider" | "regulator";
export type Rule = {
  at: number;
  ended?: number | null;
  practitioner: string;
  rule: NewRule;
  waiting?: string | null;
};
export type SampleProof = {
  index: number;
  leaf: string;
  link: string;
  path: string[];
  seq: number;
};
export type Scope = {
  createdFrom?: number | null;
  createdUntil?: number | null;
  exceptRecords: string[];
  exceptTags: string[];
  records: string[];
  tags: string[];
};
export type Score = {
  continuity: number;
  cost: number;
  distance: number;
  language: number;
  mode: number;
  preference: number;
  specialty: number;
};
export type SealedQuestion = {
  commitment: string;
  keys: string[];
  text: string;
};
export type Search = {
  at: number;
  id: string;
  query: string;
  study: string;
};
export type Seat = {
  id: string;
  jurisdiction: string;
  org: string;
};
export type Settings = {
  careCap: string;
  creditCap: string;
  network: string;
};
export type SignedState = {
  payeeSignature?: string | null;
  payerSignature?: string | null;
  state: State;
};
export type Specialty = "general" | "internal" | "cardiology" | "endocrinology" | "gastro" | "nephrology" | "pulmonology" | "rheumatology" | "oncology" | "surgery" | "orthopaedics" | "urology" | "vascular" | "neurology" | "psychiatry" | "paediatrics" | "gynaecology" | "dermatology" | "eyes" | "ear-nose";
export type State = {
  balPayee: string;
  balPayer: string;
  funding: number;
  invoice?: string | null;
  meterSeconds: number;
  seq: number;
};
export type Stats = {
  absent: number;
  minutes: number;
  released: number;
  slots: number;
  taken: number;
  used: number;
  utilisation: number;
};
export type StorageProvider = {
  id: string;
  latencyMs: number;
  org: string;
  reputation: number;
  status: ("open" | "leaving");
  terms: NewProvider;
  used: number;
};
export type Study = {
  currency: Currency;
  ethics: string;
  id: string;
  places: number;
  protocol: string;
  published: number;
  researcher: string;
  reward: string;
  smallest: number;
  sponsor: string;
  status: StudyStatus;
  until: number;
  use: Intended;
};
export type StudyStatus = "proposed" | "approved" | "rejected" | "settled";
export type Subject = {
  active: boolean;
  encryptionKey?: EncryptionKey | null;
  id: string;
  keyHash: string;
  msp: string;
  profile?: string | null;
  registered: number;
  role: Role;
};
export type Sums = {
  count: number;
  paid: string;
};
export type Supply = {
  end: number;
  id: string;
  inNetwork: string[];
  languages: string[];
  load: number;
  mode: ("in-person" | "video" | "phone");
  org: string;
  practitioner: string;
  rate: number;
  specialties: Specialty[];
  start: number;
};
export type TelemetryProven = {
  at: number;
  from: number;
  to: number;
};
export type Terms = {
  coinsuranceBps: number;
  currency: Currency;
  deductible: number;
  filingDays: number;
  outOfPocketMax?: number | null;
  outsideBps?: number | null;
  unscheduled: ("charge" | "none");
};
export type Tip = {
  gaps: number;
  hash: string;
  seq: number;
  to: number;
};
export type TokenEntry = {
  amount: string;
  at: number;
  currency: Currency;
  from?: string | null;
  movement: Movement;
  to: string;
  tx: string;
};
export type Tombstone = {
  erased: number;
  owner: string;
  record: string;
  status: ("active" | "retracted" | "erased");
  versions: number;
};
export type TransferFrom = {
  amount: string;
  currency: Currency;
  from: string;
  to: string;
};
export type Verb = "read" | "submit" | "forward" | "notify";
export type Verification = {
  amount: string;
  at: number;
  by: string;
  fact: Fact;
  id: string;
  provider: string;
  sharedBy?: number | null;
  until: number;
};
export type Version = {
  at: number;
  author: string;
  cid: string;
  commitment: string;
  dataKey: string;
  record: string;
  size: number;
  suite: number;
  version: number;
};
export type Waiting = {
  amount: string;
  tx: string;
};
export type WardCall = {
  args: string[];
  function: string;
};

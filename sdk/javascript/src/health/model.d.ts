// Written by scripts/generate.js from the contracts' metadata.

export interface Contracts {
  records: {
    /** Adds a record for a patient. For patient, practitioner. */
    add(record: NewRecord): Promise<Record>;
    /** Adds the next version of a record. For patient, practitioner, auditor. */
    addVersion(version: NewVersion): Promise<Record>;
    /** Hides a record from everyone but the caller. For patient. */
    hide(recordId: string): Promise<void>;
    /** Unhides a record, so that grants apply to it again. For patient. */
    unhide(recordId: string): Promise<void>;
    /** Marks a record as entered in error, by its patient or its author. For patient, practitioner. */
    retract(recordId: string): Promise<void>;
    /** Logs an attempt to open a record, and whether it is permitted. For patient, practitioner, insurer, researcher. */
    open(recordId: string, purpose: Purpose): Promise<RecordAccess>;
    /** Works like Open, and also returns the record's entry if access is permitted. For patient, practitioner, insurer, researcher. */
    openAndGet(recordId: string, purpose: Purpose): Promise<Attempt>;
    /** Opens up to 100 of the calling patient's records at once. For patient. */
    openMine(recordIds: string[]): Promise<void>;
    /** Logs an attempt to open each of up to 500 records of one patient, and returns the entries of those that are permitted. For patient, practitioner, insurer, researcher. */
    openMany(patientId: string, recordIds: string[], purpose: Purpose): Promise<OpenResult[]>;
    /** Logs an attempt to read the titles and other metadata of a patient's records. For patient, practitioner, insurer, researcher. */
    browse(patientId: string, purpose: Purpose): Promise<ListAccess>;
    /** Works like OpenAndGet, and is logged as passing on a key for the patient, a guardian, the author or the sender of a new referral. For patient, practitioner, insurer, researcher. */
    openToPass(recordId: string, purpose: Purpose, referralId?: string): Promise<Attempt>;
    /** Works like OpenMine, and is logged as passing on keys. For patient. */
    openMineToPass(recordIds: string[]): Promise<void>;
    /** Returns a record's entry to a caller who could open it. For patient, practitioner, insurer, researcher. */
    get(recordId: string, purpose: Purpose): Promise<Record>;
    /** Returns a record's versions, oldest first, to a caller who could open it. For patient, practitioner, insurer, researcher. */
    history(recordId: string, purpose: Purpose): Promise<Version[]>;
    /** Says whether the patient wrote a version, also in an account that was linked later, to a caller who could open it. For patient, practitioner, insurer, researcher. */
    isByOwner(recordId: string, version: number, purpose: Purpose): Promise<boolean>;
    /** Lists the calling patient's records. For patient. */
    listMine(after: string, limit: number): Promise<Page<Record>>;
    /** Lists the calling patient's records that no grant lets a given reader open, now or later. For patient. */
    listClosedTo(subjectId: string, after: string, limit: number): Promise<Page<Record>>;
    /** Lists the records that the caller could open for a purpose. For patient, practitioner, insurer, researcher. */
    listForMe(purpose: Purpose, after: string, limit: number): Promise<Page<Record>>;
    /** Erases a record permanently, as its patient or, once it is retracted, as the hospital that filed it. A retention period or a legal hold prevents this. For patient, hospital-admin. */
    erase(recordId: string): Promise<Tombstone>;
    /** Makes a record by the caller follow its source when that is hidden, retracted, withdrawn or erased. For practitioner. */
    derive(recordId: string, sourceId: string): Promise<void>;
    /** Returns the tombstone of an erased record. For any member. */
    tombstone(recordId: string): Promise<Tombstone>;
    /** Sets a record's retention category and the end of its retention. For hospital-admin, auditor. */
    setRetention(retention: NewRetention): Promise<Retention>;
    /** Returns a record's retention period and legal holds to its patient. For patient. */
    kept(recordId: string): Promise<Kept>;
    /** Places a legal hold on a record, which lasts once a second organisation has submitted the same values. For hospital-admin, regulator, auditor. */
    hold(recordId: string, order: string, callOptions?: Options): Promise<LegalHold>;
    /** Releases a legal hold, once every holding organisation has called it. For hospital-admin, regulator, auditor. */
    releaseHold(recordId: string, order: string, callOptions?: Options): Promise<LegalHold>;
    /** Closes a record that was filed under the wrong patient to everybody, that patient included. For practitioner, hospital-admin, auditor. */
    withdraw(recordId: string): Promise<void>;
    /** Lets a second person withdraw a record that is retained or under a legal hold, within 7 days. For practitioner, hospital-admin, auditor. */
    requestWithdrawal(recordId: string, callOptions?: Options): Promise<void>;
    /** Lists the patients who allow the caller to add records. For practitioner. */
    listWritable(after: string, limit: number): Promise<Page<string>>;
    /** Returns those of the given records that the caller wrote for a patient who allows it. For practitioner. */
    written(patientId: string, recordIds: string[]): Promise<Record[]>;
    /** Returns those of the ids whose records are erased or closed to their calling author, or all if the caller may not write. For practitioner. */
    unwritable(patientId: string, recordIds: string[]): Promise<string[]>;
    /** Lists the first versions of the records that the caller wrote for a patient who allows it. For practitioner. */
    listWritten(patientId: string, after: string, limit: number): Promise<Page<Version>>;
    /** Returns a record to its patient, or to its author who may still write. For patient, practitioner. */
    authored(recordId: string): Promise<Record>;
    /** Allows an organisation's practitioners to add records for the caller. For patient. */
    grantWrite(grantId: string, org: string): Promise<Grant>;
    /** Revokes an organisation's right to add records for the caller. For patient. */
    revokeWrite(org: string): Promise<void>;
    /** Returns who stored which bytes of a version and when, to a caller who could open the record. For patient, practitioner, insurer, researcher. */
    proveCustody(recordId: string, version: number, purpose: Purpose): Promise<Custody>;
    /** Names the hospital to which the calling patient wants to move. For patient. */
    transfer(org: string): Promise<void>;
    /** Accepts a patient who wants to move to the caller's hospital, or repeats a finished move. For hospital-admin. */
    acceptTransfer(patientId: string): Promise<void>;
    /** Moves the next page of a patient's records and grants to their new home hospital. For hospital-admin. */
    moveOn(patientId: string, limit: number): Promise<Move>;
    /** Lists the hospitals whose patients would lose records on the main channel if these organisations left. For hospital-admin. */
    endangered(leaving: string[], after: string): Promise<Page<string>>;
    /** Records how long ago the caller last read a source system whole. For practitioner. */
    setFeed(name: string, ageSeconds: number): Promise<void>;
    /** Returns how current a record's source system is, to a caller who could open it. For patient, practitioner, insurer, researcher. */
    getFeed(recordId: string, name: string, purpose: Purpose): Promise<Feed>;
    /** Withholds records that others write until the caller has released them. For patient. */
    startScreening(): Promise<void>;
    /** Stops withholding the caller's unreleased records. For patient. */
    stopScreening(): Promise<void>;
    /** Releases versions that the caller has screened. For patient. */
    releaseScreened(versions: ScreenedVersion[]): Promise<void>;
    /** Lists the caller's records whose current version is by somebody else, and not released. For patient. */
    listUnscreened(after: string, limit: number): Promise<Page<Record>>;
    /** Returns whether a patient screens new records, and whether one is withheld from the caller. For patient, practitioner, insurer, researcher. */
    getScreening(patientId: string, purpose: Purpose): Promise<Screening>;
    /** Lists the patients whose screening withholds a record from the caller. For patient, practitioner, insurer, researcher. */
    listWithholding(purpose: Purpose, after: string, limit: number): Promise<Page<string>>;
    /** Lists the caller's patients, each with a digest of the records that the caller could open. For patient, practitioner, insurer, researcher. */
    listCharts(purpose: Purpose, after: string, limit: number): Promise<Page<ListedChart>>;
    /** Lists the caller's patients, each with a digest of the readable records that were stored since a time. For patient, practitioner, insurer, researcher. */
    listRecentCharts(purpose: Purpose, since: number, after: string, limit: number): Promise<Page<RecentChart>>;
    /** Erases several of the calling patient's records, all or none. For patient. */
    eraseMany(recordIds: string[]): Promise<Tombstone[]>;
    /** Lists the records that the calling downtime reader may keep of a patient, and who must not read them. For practitioner. */
    downtimeSummary(patientId: string): Promise<DowntimeSummary>;
  };
  consent: {
    /** Creates a grant that permits or denies access. For patient. */
    grant(grant: NewGrant): Promise<Grant>;
    /** Revokes one of the caller's grants. For patient. */
    revoke(grantId: string): Promise<void>;
    /** Returns whether the caller could open a record now. For patient, practitioner, insurer, researcher. */
    check(recordId: string, purpose: Purpose): Promise<Answer>;
    /** Shows the patient what would be decided for a reader, and by which grants. For patient. */
    explain(recordId: string, subjectId: string, verb: Verb, purpose: Purpose): Promise<Explanation>;
    /** Returns whether a patient's grants allow the caller to send them messages. For patient, practitioner. */
    mayMessage(patientId: string): Promise<Answer>;
    /** Revokes all of the caller's permits to a person, and their right to write. On the main channel it also applies to the circles. For patient. */
    endAccess(subjectId: string): Promise<EndedAccess>;
    /** Ends a person's access for a suspended patient, as an administrator of the patient's hospital. For hospital-admin. */
    endAccessFor(patientId: string, subjectId: string): Promise<EndedAccess>;
    /** Revokes, on the main channel, a permit that the caller gave in a circle, even while the insurer's peer is down. For patient. */
    revokeInCircles(grantId: string): Promise<void>;
    /** Makes a guardian's permit the caller's own, so that it outlasts the guardianship. For patient. */
    keep(grantId: string): Promise<Grant>;
    /** Revokes one of the caller's permits through other members, while all peers of the caller's organisation are down. For patient. */
    revokeWithoutHome(grantId: string): Promise<void>;
    /** Changes the verbs, purposes, scope or expiry of one of the caller's grants. For patient. */
    amend(amendment: Amendment): Promise<Grant>;
    /** Offers a referral, which passes on access that the caller was granted. For practitioner. */
    refer(referral: NewReferral): Promise<Referral>;
    /** Accepts a referral, which creates a grant to the caller. For practitioner. */
    acceptReferral(referralId: string): Promise<Grant>;
    /** Ends a referral and its grant, as either party. For practitioner. */
    endReferral(referralId: string): Promise<void>;
    /** Returns a referral to its sender or its receiver. For practitioner. */
    getReferral(referralId: string): Promise<Referral>;
    /** Lists the referrals to the caller. For practitioner. */
    listReferrals(after: string, limit: number): Promise<Page<Referral>>;
    /** Requests a grant from a patient. For patient, practitioner, insurer, researcher. */
    request(request: NewRequest): Promise<Grant>;
    /** Requests a grant, unless the same request is still open. For patient, practitioner, insurer, researcher. */
    requestOnce(request: NewRequest): Promise<Grant>;
    /** Approves an access request to the caller. For patient. */
    approve(requestId: string): Promise<Grant>;
    /** Rejects an access request to the caller. For patient. */
    reject(requestId: string): Promise<void>;
    /** Lists the access requests to the calling patient. For patient. */
    listRequests(after: string, limit: number): Promise<Page<Grant>>;
    /** Adds a person to one of the caller's groups, which can receive grants. For patient. */
    link(groupId: string, subjectId: string): Promise<void>;
    /** Removes a person from one of the caller's groups. For patient. */
    unlink(groupId: string, subjectId: string): Promise<void>;
    /** Lists the members of the caller's groups. For patient. */
    listLinks(after: string, limit: number): Promise<Page<Linked>>;
    /** Sets which of the calling patient's records break-glass access can open. For patient. */
    setEmergency(preset: EmergencyPreset): Promise<EmergencyPreset>;
    /** Declares an emergency and gives the caller four hours of access, subject to review. For practitioner. */
    breakGlass(emergency: NewEmergency): Promise<Grant>;
    /** Announces or renews the calling downtime reader's copy of a patient's emergency summary. For practitioner. */
    keepDowntimeCopy(patientId: string): Promise<DowntimeCopy>;
    /** Confirms that the calling downtime reader has deleted its copy. For practitioner. */
    endDowntimeCopy(patientId: string): Promise<void>;
    /** Lists the hospitals that may hold a downtime copy of the calling patient's emergency summary. For patient. */
    listDowntimeCopies(): Promise<DowntimeCopy[]>;
    /** Logs that a clinician read a downtime copy, as an emergency access that is reviewed. For practitioner. */
    reportDowntimeReading(reading: DowntimeReading): Promise<void>;
    /** Records whether a break-glass access was justified, as an auditor of another organisation. For auditor. */
    reviewBreakGlass(emergencyId: string, outcome: ("justified" | "unjustified")): Promise<Emergency>;
    /** Returns a break-glass access to the people concerned. For patient, practitioner, auditor. */
    getEmergency(emergencyId: string): Promise<Emergency>;
    /** Lists the unreviewed emergencies that the caller may review, or that concern a records officer's patients. For auditor. */
    awaitingReview(after: string, limit: number): Promise<Page<Emergency>>;
    /** Lists the custodians of one of the caller's records, or none if its patient forbids break-glass access. For patient, practitioner, auditor. */
    custodians(recordId: string): Promise<Custodian[]>;
    /** Lists when a practitioner used break-glass access in the last seven days, without the patients. For auditor. */
    emergencyUses(subjectId: string): Promise<number[]>;
    /** Lists a practitioner's break-glass accesses whose review is overdue. For any member. */
    overdue(subjectId: string): Promise<string[]>;
    /** Lists the readers for whom the data key of a patient's new record must be wrapped. For patient, practitioner. */
    recipients(patientId: string, tags: string[]): Promise<Recipient[]>;
    /** Lists the custodians that a patient's new record would have. For patient, practitioner. */
    custodiansFor(patientId: string, tags: string[], recordId: string): Promise<Custodian[]>;
    /** Lists the readers for whom the data key of one of the caller's records must be wrapped. For patient, practitioner, auditor. */
    recipientsOf(recordId: string): Promise<Recipient[]>;
    /** Returns the answers of `Recipients` and `CustodiansFor` together. For patient, practitioner. */
    audienceFor(patientId: string, tags: string[], recordId: string): Promise<KeyAudience>;
    /** Returns the answers of `RecipientsOf` and `Custodians` together. For patient, practitioner, auditor. */
    audienceOf(recordId: string): Promise<KeyAudience>;
    /** Says whether a grant or a claim treats one of the caller's records differently from a new record. For patient, practitioner. */
    hasOwnRules(recordId: string): Promise<boolean>;
    /** Lists the caller's grants. For patient. */
    listMine(after: string, limit: number): Promise<Page<Grant>>;
    /** Lists the active permits that name the caller personally. For patient, practitioner, insurer, researcher. */
    listForMe(after: string, limit: number): Promise<Page<Grant>>;
  };
  audit: {
    /** Lists the calling patient's audit log, oldest first by the signers' timestamps. For patient. */
    listMine(after: string, limit: number): Promise<Page<Entry>>;
    /** Lists the calling patient's audit log, newest first. For patient. */
    listMineLatest(after: string, limit: number): Promise<Page<Entry>>;
    /** Lists the caller's actions on other people's records and grants. For practitioner, insurer, researcher, auditor, regulator. */
    listMyActs(after: string, limit: number): Promise<Page<Entry>>;
    /** Lists the audit log that a mandate authorises the calling auditor to read. For auditor. */
    listForAuditor(mandateId: string, after: string, limit: number): Promise<Page<Entry>>;
    /** Lists the calling patient's audit log, with each entry decoded into a plain kind. For patient. */
    listActions(order: ("oldestFirst" | "newestFirst"), after: string, limit: number): Promise<Page<LoggedAction>>;
    /** Lists the audit log that a mandate covers, with each entry decoded into a plain kind. For auditor. */
    listActionsForAuditor(mandateId: string, after: string, limit: number): Promise<Page<LoggedAction>>;
    /** Returns one entry to its patient or its actor. For patient, practitioner, insurer, researcher, auditor, regulator. */
    get(transactionId: string, objectId: string): Promise<Entry>;
    /** Authorises an auditor to read the calling patient's audit log, or proposes this for an organisation's log. For patient, regulator. */
    mandate(mandate: NewMandate, callOptions?: Options): Promise<Mandate>;
    /** Approves an audit authorisation that a regulator of another organisation proposed. For hospital-admin. */
    approveMandate(mandateId: string): Promise<Mandate>;
    /** Casts (permit) or withdraws (deny) the caller's vote for an organisation as a regulator of the consortium, which takes a majority of the members. For hospital-admin. */
    nameRegulator(org: string, decision: ("permit" | "deny")): Promise<RegulatorVotes>;
    /** Revokes an audit authorisation that the caller gave. For patient, regulator. */
    endMandate(mandateId: string): Promise<Mandate>;
    /** Lists the calling auditor's authorisations, including ended ones. For auditor. */
    listMandates(after: string, limit: number): Promise<Page<Mandate>>;
  };
  appointments: {
    /** Certifies the specialties of a practitioner of the caller's organisation. For hospital-admin. */
    qualify(practitionerId: string, specialties: Specialty[]): Promise<void>;
    /** Sets the caller's languages, rate, insurers and daily capacity. For practitioner. */
    setProfile(profile: Profile): Promise<void>;
    /** Publishes appointment slots, which must be in order and must not overlap. For practitioner. */
    publishSlots(slots: NewSlot[]): Promise<void>;
    /** Withdraws an open slot. For practitioner. */
    withdrawSlot(slotId: string): Promise<void>;
    /** Requests an appointment. For patient. */
    request(request: AppointmentsNewRequest): Promise<Request>;
    /** Changes the terms of an open request. For patient. */
    amend(requestId: string, terms: AppointmentsTerms): Promise<Request>;
    /** Cancels a request, and its match if the patient has not checked in. For patient. */
    cancel(requestId: string): Promise<void>;
    /** Picks one of the best open requests for one of the caller's slots. For practitioner. */
    claim(requestId: string, slotId: string): Promise<Match>;
    /** Picks any open request for one of the caller's slots, with a stated reason. For practitioner. */
    claimBecause(requestId: string, slotId: string, reason: AppointmentsReason): Promise<Match>;
    /** Freezes the open requests and slots of a pool as a batch for matching; `before` is in seconds since 1970. For hospital-admin. */
    freezeBatch(batchId: string, specialty: Specialty, before: number): Promise<BatchHead>;
    /** Computes the matching of a frozen batch. For hospital-admin. */
    runMatching(batchId: string): Promise<BatchResult>;
    /** Accepts a matching that was computed off the ledger, if its prices prove it optimal. For hospital-admin. */
    submitMatching(batchId: string, slots: number[], prices: string[]): Promise<BatchResult>;
    /** Verifies the optimality proof of a matched batch. For any member. */
    verifyMatching(batchId: string): Promise<Proven>;
    /** Returns the header of a batch. For any member. */
    getBatch(batchId: string): Promise<BatchHead>;
    /** Returns 250 requests and slots of a frozen batch. For any member. */
    getBatchPart(batchId: string, part: number): Promise<BatchPart>;
    /** Returns the result of a batch. For any member. */
    getResult(batchId: string): Promise<BatchResult>;
    /** Accepts a match as its practitioner. For practitioner. */
    accept(matchId: string): Promise<Match>;
    /** Declines a match. For patient, practitioner. */
    decline(matchId: string): Promise<void>;
    /** Releases an accepted match, which reduces the practitioner's free choice of requests. For practitioner. */
    release(matchId: string): Promise<void>;
    /** Confirms a visit as its patient, and opens the payment channel for it. For patient. */
    confirm(matchId: string, deposit: Deposit): Promise<Match>;
    /** Checks the patient in. For patient. */
    checkIn(matchId: string): Promise<Match>;
    /** Starts the visit. For practitioner. */
    start(matchId: string): Promise<Match>;
    /** Ends the visit. For patient, practitioner. */
    stop(matchId: string): Promise<Match>;
    /** Reports that the other party did not attend. For patient, practitioner. */
    noShow(matchId: string): Promise<void>;
    /** Lists the open requests of a specialty that the caller serves, oldest first. For practitioner. */
    listOpen(specialty: Specialty, after: string, limit: number): Promise<Page<Request>>;
    /** Lists the caller's requests, oldest first. For patient. */
    listMine(after: string, limit: number): Promise<Page<Request>>;
    /** Lists the caller's matches, oldest first. For patient, practitioner. */
    listMatches(after: string, limit: number): Promise<Page<Match>>;
    /** Returns a match. For patient, practitioner. */
    getMatch(matchId: string): Promise<Match>;
    /** Returns a practitioner's profile. For any member. */
    getProfile(practitionerId: string): Promise<Profile>;
    /** Returns statistics of how a practitioner's time is used between two times, in seconds since 1970. For practitioner, hospital-admin. */
    stats(practitionerId: string, from: number, until: number): Promise<Stats>;
    /** Publishes slots that patients can book, with a fee and a location. For practitioner. */
    offerSlots(slots: NewSlot[], offer: SlotOffer): Promise<void>;
    /** Books an offered slot, and deposits its fee. For patient. */
    book(requestId: string, slotId: string): Promise<Match>;
    /** Lists the practitioners who take bookings. For patient, practitioner. */
    listBookable(after: string, limit: number): Promise<Page<BookablePractitioner>>;
    /** Lists a practitioner's free slots, earliest first. For patient, practitioner. */
    listFreeSlots(practitionerId: string, after: string, limit: number): Promise<Page<FreeSlot>>;
    /** Lists the caller's matches with their mode and location, oldest first. For patient, practitioner. */
    listVisits(after: string, limit: number): Promise<Page<ScheduledVisit>>;
    /** Reserves time on the main channel for slots that the caller then publishes on their hospital's home channel. For practitioner. */
    reserveSlots(slots: NewSlot[]): Promise<string[]>;
    /** Ends the reservations of slots that the caller has withdrawn on the home channel. For practitioner. */
    releaseSlots(slotIds: string[]): Promise<void>;
    /** Returns what to pass to OpenDeposit before a match is confirmed, or null if Confirm is enough. For patient. */
    depositTerms(matchId: string, deposit: Deposit): Promise<NewChannel | null>;
    /** Pays the deposit for a match of a home channel into a proposed payment channel on the main channel. For patient. */
    openDeposit(channel: NewChannel): Promise<Channel>;
    /** Returns the deposit of a proposed payment channel to its payer. For patient, practitioner. */
    refundDeposit(channelId: string): Promise<Channel>;
    /** Lists the patients with a visit at the calling downtime reader's hospital in a period. For practitioner. */
    listExpected(from: number, until: number, after: string, limit: number): Promise<Page<string>>;
  };
  approvals: {
    /** Lists the requests that the caller can sign, has signed or is concerned in. For patient, practitioner, hospital-admin, insurer, researcher, auditor, regulator. */
    list(after: string, limit: number): Promise<Page<QueuedRequest>>;
    /** Lists the same, but only on the calling patient's own channel, which has all requests about them. For patient. */
    listMine(after: string, limit: number): Promise<Page<QueuedRequest>>;
    /** Returns a request of the caller's queue, with what its act will override. For patient, practitioner, hospital-admin, insurer, researcher, auditor, regulator. */
    get(requestId: string, patientId?: string): Promise<QueuedRequest>;
    /** Takes the step that a request waits for from the caller; call it again while it returns unfinished. For patient, practitioner, hospital-admin, insurer, researcher, auditor, regulator. */
    sign(requestId: string, patientId?: string): Promise<("proposed" | "unfinished" | "done")>;
    /** Cancels or declines a request; call it again while it returns unfinished. For patient, practitioner, hospital-admin, auditor, regulator. */
    cancel(requestId: string, patientId?: string): Promise<("proposed" | "unfinished" | "done")>;
    /** Stops a request about the caller or their ward, so that it must be proposed and signed again. For patient. */
    object(requestId: string, patientId?: string): Promise<void>;
    /** Asks the organisations that appointed the caller's guardian to end the guardianship. For patient. */
    contestGuardian(guardianId: string, callOptions?: Options): Promise<void>;
    /** Lifts a ward's block on their guardian, once the ward's hospital and another organisation have called it. For hospital-admin. */
    liftBlock(patientId: string, guardianId: string, callOptions?: Options): Promise<("proposed" | "unfinished" | "done")>;
  };
  channels: {
    /** Opens a payment channel to a practitioner with the caller's deposit. For patient, insurer. */
    open(channel: NewChannel): Promise<Channel>;
    /** Adds the payee's deposit to a proposed payment channel. For practitioner. */
    accept(channelId: string): Promise<Channel>;
    /** Cancels a payment channel that was not accepted. For patient, insurer. */
    cancel(channelId: string): Promise<Channel>;
    /** Adds funds to a payment channel, starting from a state that both sides signed. For patient, insurer, practitioner. */
    topUp(channelId: string, amount: string, base: SignedState): Promise<Channel>;
    /** Authorises a watchtower to challenge on the caller's behalf. For patient, insurer, practitioner. */
    delegate(channelId: string, tower: string): Promise<Channel>;
    /** Invoices the visit, or replaces an unpaid invoice with a lower one. For practitioner. */
    invoice(channelId: string, invoice: Invoice): Promise<Channel>;
    /** Sets the part of the invoice that the payee gets if the payment channel closes without a signed state. For patient, insurer. */
    payPart(channelId: string, amount: string): Promise<Channel>;
    /** Pays the invoice from the deposit and closes the payment channel. For patient, insurer. */
    payInvoice(channelId: string, hash: string): Promise<Channel>;
    /** Closes the payment channel at a state that both sides signed as final. For patient, insurer, practitioner. */
    closeCooperative(channelId: string, state: SignedState): Promise<Channel>;
    /** Starts closing the payment channel without the other side. For patient, insurer, practitioner. */
    closeUnilateral(channelId: string, close: Close): Promise<Channel>;
    /** Starts closing a payment channel that has expired. For patient, insurer, practitioner. */
    expire(channelId: string): Promise<Channel>;
    /** Presents a newer state that the closing side withheld. For patient, practitioner, insurer, researcher. */
    challenge(channelId: string, state: SignedState): Promise<Channel>;
    /** Counts one block of the dispute window. For patient, practitioner, insurer, researcher. */
    witness(channelId: string): Promise<Beats>;
    /** Closes the payment channel after the dispute window. For patient, practitioner, insurer, researcher. */
    finalize(channelId: string): Promise<Channel>;
    /** Returns a payment channel to its parties and their watchtowers. For patient, practitioner, insurer, researcher. */
    get(channelId: string): Promise<Channel>;
    /** Returns how many blocks of the dispute window have been counted. For patient, practitioner, insurer, researcher. */
    beats(channelId: string): Promise<Beats>;
    /** Lists the payment channels in which the caller is a party or a watchtower. For patient, practitioner, insurer, researcher. */
    listMine(after: string, limit: number): Promise<Page<Channel>>;
  };
  claims: {
    /** Registers an insurance plan. For insurer. */
    registerPlan(plan: NewPlan, options?: PlanOptions, callOptions?: Options): Promise<Plan>;
    /** Enrols a patient as a member of a plan. For insurer. */
    enroll(enrolment: NewEnrolment): Promise<Enrolment>;
    /** Returns whether a member is covered today and the caller is in-network. For patient, practitioner, insurer. */
    checkEligibility(enrolmentId: string): Promise<Eligibility>;
    /** Requests prior authorisation for a service. For practitioner. */
    priorAuth(authorisation: NewAuthorisation): Promise<Authorisation>;
    /** Denies a prior authorisation, or approves it until a day given in days since 1970. For insurer. */
    decidePriorAuth(authorisationId: string, decision: ("permit" | "deny"), until: number): Promise<Authorisation>;
    /** Returns a prior-authorisation request and its decision to the provider and the insurer. For practitioner, insurer. */
    authorisation(authorisationId: string): Promise<Authorisation>;
    /** Returns whether Submit would accept a claim, before its record is stored. For practitioner. */
    checkClaim(claim: NewClaim, callOptions?: Options): Promise<void>;
    /** Submits a claim. For practitioner. */
    submit(claim: NewClaim, callOptions?: Options): Promise<Claim>;
    /** Adjudicates a claim, deciding who pays what. For insurer. */
    adjudicate(claimId: string, callOptions?: Options): Promise<Claim>;
    /** Appeals against a decision, optionally with corrected lines. For patient, practitioner. */
    appeal(appeal: NewAppeal, callOptions?: Options): Promise<Claim>;
    /** Records the caller's signed statement of when they treated a patient. For practitioner. */
    signEncounter(encounterId: string, patientId: string, facts: string): Promise<Encounter>;
    /** Confirms that an encounter took place as the practitioner signed it. For patient. */
    confirmEncounter(encounterId: string): Promise<Encounter>;
    /** Flags a claim whose practitioner was in another encounter at the same time. For insurer. */
    reportOverlap(claimId: string, encounterId: string, callOptions?: Options): Promise<Claim>;
    /** Releases a flagged claim for payment. For insurer. */
    clearFlags(claimId: string): Promise<Claim>;
    /** Pays a practitioner for claims. For insurer. */
    remit(remittance: NewRemittance, callOptions?: Options): Promise<Remittance>;
    /** Proposes a payment plan with instalments to a patient. For insurer. */
    createPlan(plan: NewPaymentPlan, callOptions?: Options): Promise<PaymentPlan>;
    /** Marks an instalment as late after its grace period. For insurer. */
    markLate(planId: string, number: number): Promise<PaymentPlan>;
    /** Makes the whole remainder due after three late instalments. For insurer. */
    default(planId: string): Promise<PaymentPlan>;
    /** Accepts a payment plan. For patient. */
    acceptPlan(planId: string): Promise<PaymentPlan>;
    /** Declines a payment plan. For patient. */
    declinePlan(planId: string): Promise<PaymentPlan>;
    /** Pays the next instalment. For patient. */
    payInstallment(payment: Payment): Promise<PaymentPlan>;
    /** Records that the caller's organisation has received an instalment by bank. For practitioner, insurer. */
    recordInstalment(payment: ReceivedInstalment): Promise<PaymentPlan>;
    /** Refunds overpaid instalments in CARE, or records their refund by bank. For practitioner, insurer. */
    refundInstalments(planId: string, amount: number): Promise<InstalmentCredit>;
    /** Returns a payment plan to its patient, hospital or insurer. For patient, practitioner, insurer. */
    paymentPlan(planId: string): Promise<PaymentPlan>;
    /** Lists the payment plans of the calling patient, hospital or insurer. For patient, practitioner, insurer. */
    paymentPlans(after: string, limit: number): Promise<Page<PaymentPlan>>;
    /** Returns a remittance to its insurer and its payee. For practitioner, insurer. */
    remittance(remittanceId: string): Promise<Remittance>;
    /** Returns a claim to its parties. For patient, practitioner, insurer. */
    get(claimId: string): Promise<Claim>;
    /** Lists the claims of the calling patient, insurer or hospital. For patient, practitioner, insurer. */
    statement(after: string, limit: number, filter?: ClaimFilter): Promise<Page<Claim>>;
    /** Returns all decisions on a member's claims, in order, to the insurer. For insurer. */
    decisions(enrolmentId: string): Promise<DecidedYear[]>;
    /** Transfers a member's accumulators from other circles, once the insurer and then the member have submitted the same values. For patient, insurer. */
    carrySums(carry: Carry): Promise<Carried>;
    /** Returns the transferred accumulators to the member and the insurer. For patient, insurer. */
    carried(enrolmentId: string): Promise<Carried>;
    /** Refuses a plan's code that no claim can have, or a schedule that no claim could be filed under. For insurer. */
    checkCodes(callOptions?: Options): Promise<void>;
    /** Adds dated prices to a plan. For insurer. */
    setPrices(planId: string, callOptions?: Options): Promise<void>;
    /** Returns a member's subscriber id and the keys to the family's accounts. For insurer. */
    family(patientId: string, callOptions?: Options): Promise<MemberFamily | null>;
    /** Removes an account's member number, links and family. For insurer. */
    unlink(patientId: string, callOptions?: Options): Promise<void>;
    /** Returns a plan with its benefit year and billing currency. For patient, practitioner, insurer. */
    planDetails(planId: string): Promise<PlanDetails>;
    /** Indexes a batch of the data that earlier releases stored. For insurer. */
    migrate(): Promise<MigrationProgress>;
    /** Enrols a member, or renews, changes or terminates their cover. For insurer. */
    setCover(change: CoverChange, callOptions?: Options): Promise<CoverResult>;
    /** Returns a member's periods of cover. For patient, practitioner, insurer. */
    coverage(patientId: string): Promise<Enrolment[]>;
    /** Lists the enrolments in a plan. For insurer. */
    members(planId: string, after: string, limit: number): Promise<Page<Enrolment>>;
    /** Returns a member's benefits on a day, given in days since 1970. For patient, practitioner, insurer. */
    benefits(patientId: string, day: number, callOptions?: Options): Promise<Benefits[]>;
    /** Lists the members whose past cover has changed, or whose accumulators have fallen. For insurer. */
    reviews(after: string, limit: number): Promise<Page<CoverReview>>;
    /** Reopens a batch of the claims whose decisions are outdated. For insurer. */
    review(patientId: string, callOptions?: Options): Promise<ReviewProgress>;
    /** Sets a member's number, linked accounts and usage elsewhere. For insurer. */
    updateAccount(patientId: string, callOptions?: Options): Promise<void>;
    /** Returns a member's account with its accumulators. For insurer. */
    account(patientId: string, callOptions?: Options): Promise<MemberAccount>;
    /** Returns the accounts that belong to one person. For insurer. */
    usage(callOptions?: Options): Promise<MemberAccount[]>;
    /** Corrects a member's accumulators for a benefit year. For insurer. */
    adjustAccumulators(patientId: string, callOptions?: Options): Promise<void>;
    /** Returns a member's claims whose details are not in the account. For insurer. */
    unadopted(patientId: string): Promise<Claim[]>;
    /** Rebuilds the decisions that Adjudicate made for a member. For insurer. */
    replay(patientId: string, planId: string, currency: string, callOptions?: Options): Promise<ReplayResult>;
    /** Stores a claim of the earlier format in the member's account. For insurer. */
    adopt(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Requests prior authorisation for a period and a number of units. For practitioner. */
    requestAuthorisation(request: AuthorisationRequest, callOptions?: Options): Promise<AuthorisationDetails>;
    /** Approves or denies a request for prior authorisation. For insurer. */
    answerAuthorisation(answer: AuthorisationAnswer): Promise<AuthorisationDetails>;
    /** Withdraws a prior authorisation from a day, given in days since 1970. For practitioner, insurer. */
    withdrawAuthorisation(authorisationId: string, from?: number): Promise<AuthorisationDetails>;
    /** Lists a member's prior authorisations. For patient, practitioner, insurer. */
    authorisations(patientId: string, after: string, limit: number, callOptions?: Options): Promise<Page<AuthorisationDetails>>;
    /** Returns what File would do, before the claim's record is stored. For practitioner. */
    checkFiling(claim: NewFiling, callOptions?: Options): Promise<FilingCheck>;
    /** Files, replaces or voids a claim by the provider's claim number. For practitioner. */
    file(claim: NewFiling, callOptions?: Options): Promise<FilingResult>;
    /** Returns the decision that Decide would make. For insurer. */
    preview(claimId: string, callOptions?: Options): Promise<ClaimExplanation>;
    /** Decides a claim from the member's account. For insurer. */
    decide(claimId: string, confirms?: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Denies a claim with a reason. For insurer. */
    deny(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Puts a claim on hold with a reason. For insurer. */
    pend(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Queues a decided or pended claim for a new decision. For insurer. */
    reopen(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Lets a held claim be decided by the rules as they are. For insurer. */
    release(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Cancels a claim. For practitioner, insurer. */
    void(claimId: string, callOptions?: Options): Promise<ClaimEntry>;
    /** Returns a claim's amounts and reasons for each line. For patient, practitioner, insurer. */
    explanation(claimId: string, callOptions?: Options): Promise<ClaimExplanation>;
    /** Returns the benefit category of each line, and what the member has paid. For patient, practitioner, insurer. */
    breakdown(claimId: string, callOptions?: Options): Promise<ClaimBreakdown>;
    /** Returns a claim with its state and payee. For patient, practitioner, insurer. */
    claimEntry(claimId: string): Promise<ClaimEntry>;
    /** Lists the caller's claims, or those that need work. For patient, practitioner, insurer. */
    claims(after: string, limit: number, filter?: ClaimQuery): Promise<Page<ClaimEntry>>;
    /** Returns the claims that have a provider's claim number. For patient, practitioner, insurer. */
    findClaims(callOptions?: Options): Promise<ClaimEntry[]>;
    /** Sets who is paid for a billing provider's claims. For hospital-admin. */
    setPayee(payee: ProviderPayee): Promise<ProviderPayee[]>;
    /** Returns the payees of the caller's hospital. For hospital-admin, practitioner. */
    payees(): Promise<ProviderPayee[]>;
    /** Returns the remittance that Pay would make. For insurer. */
    previewPayment(payment: ClaimPayment, callOptions?: Options): Promise<RemittanceAdvice>;
    /** Pays claims, and offsets what was paid too much. For insurer. */
    pay(payment: ClaimPayment, callOptions?: Options): Promise<RemittanceDetails>;
    /** Returns the lines of a remittance's claims. For patient, practitioner, insurer. */
    remittedServices(remittanceId: string, callOptions?: Options): Promise<RemittedServices[]>;
    /** Returns a remittance with its claim numbers and amounts. For patient, practitioner, insurer. */
    remittanceAdvice(remittanceId: string, callOptions?: Options): Promise<RemittanceAdvice>;
    /** Lists the caller's remittances. For patient, practitioner, insurer. */
    remittances(after: string, limit: number): Promise<Page<RemittanceDetails>>;
    /** Lists what payees owe the insurer. For patient, practitioner, insurer. */
    overpayments(after: string, limit: number): Promise<Page<Overpayment>>;
    /** Records that a payee has returned an overpayment. For insurer. */
    recordRefund(refund: OverpaymentRefund): Promise<Overpayment>;
    /** Returns how corrected claims have lowered an instalment plan. For patient, practitioner, insurer. */
    instalmentCredit(planId: string): Promise<InstalmentCredit>;
    /** Registers a plan whose claims the insurer's own system decides. For insurer. */
    registerExternalPlan(plan: NewPlan, options: PlanOptions): Promise<Plan>;
    /** Records the insurer's own decision on a claim of an external plan. For insurer. */
    stateDecision(claimId: string, version: number, round: number, callOptions?: Options): Promise<ClaimEntry>;
    /** Returns a claim's member number, first insurer's result and stated adjustments. For patient, practitioner, insurer. */
    claimFacts(claimId: string, callOptions?: Options): Promise<ClaimFacts>;
    /** Returns the stated decisions behind a remittance. For patient, practitioner, insurer. */
    remittedDecisions(remittanceId: string, callOptions?: Options): Promise<RemittedDecision[]>;
    /** Records a member's benefits under an external plan. For insurer. */
    stateBenefits(planId: string, patientId: string, asOf: number, callOptions?: Options): Promise<void>;
    /** Returns a member's copays, and whether they have consented to claims. For patient, practitioner, insurer. */
    deskBenefits(planId: string, patientId: string, day: number, callOptions?: Options): Promise<DeskBenefits>;
    /** Lists the unanswered requests for prior authorisation under external plans. For insurer. */
    openAuthorisations(after: string, limit: number): Promise<Page<OpenAuthorisation>>;
    /** Sets all of a member's periods of cover under a plan. For insurer. */
    setPeriods(cover: CoverPeriods): Promise<boolean>;
    /** Tells the insurer which insurance card a patient has shown. For practitioner. */
    presentCard(planId: string, patientId: string, sealed: string): Promise<void>;
    /** Lists the insurance cards that are not matched yet. For insurer. */
    presentedCards(after: string, limit: number): Promise<Page<PresentedCard>>;
    /** Takes an insurance card off that list. For insurer. */
    removeCard(card: PresentedCard): Promise<void>;
    /** Pays like Pay, and lists a bank payment until it is marked as sent. For insurer. */
    recordPayment(payment: ClaimPayment, callOptions?: Options): Promise<RemittanceDetails>;
    /** Lists the recorded bank payments that are still to transfer. For insurer. */
    unsentPayments(after: string, limit: number): Promise<Page<RemittanceDetails>>;
    /** Records that a payment has gone to the bank. For insurer. */
    markPaymentSent(remittanceId: string): Promise<void>;
  };
  governance: {
    /** Sets a retention period for records, once two organisations have submitted the same values. For hospital-admin. */
    setRetentionPolicy(policy: NewRetentionPolicy, callOptions?: Options): Promise<Motion>;
    /** Sets an organisation's jurisdiction, once two organisations have submitted the same values. For hospital-admin. */
    setSeat(seat: Seat, callOptions?: Options): Promise<Motion>;
    /** Lists the retention policies, by jurisdiction, kind and age. For any member. */
    getPolicies(after: string, limit: number): Promise<Page<RetentionPolicy>>;
    /** Returns an organisation's jurisdiction and its revision of the consortium file. For any member. */
    getSettings(org: string): Promise<OrgSettings>;
    /** Records which revision of the consortium file the caller's organisation has applied. For hospital-admin. */
    setRevision(revision: number, fileHash: string): Promise<void>;
    /** Starts a campaign and escrows its rewards for patients who reach a goal. For insurer, researcher. */
    startCampaign(campaign: NewCampaign): Promise<Campaign>;
    /** Attests that a patient has reached a campaign's goal. For practitioner, device. */
    attestGoal(attestation: GovernanceNewAttestation): Promise<GovernanceAttestation>;
    /** Pays the calling patient the reward for an attested goal. For patient. */
    claimReward(campaignId: string): Promise<GovernanceAttestation>;
    /** Reclaims the rewards that were not claimed in time. For insurer, researcher. */
    endCampaign(campaignId: string): Promise<Campaign>;
    /** Returns a campaign. For any member. */
    campaign(campaignId: string): Promise<Campaign>;
    /** Lists every permission that the calling patient has given. For patient. */
    permissions(after: string, limit: number): Promise<Permissions>;
  };
  homes: {
    /** Agrees to a home channel, first as its hospital and then as each of its two witnesses. For hospital-admin. */
    agree(hospital: string, witnesses: string[]): Promise<Home>;
    /** Registers a patient of a hospital with a home channel: call it there first, then on the main channel. For hospital-admin. */
    registerPatient(subjectId: string, keyHash: string): Promise<void>;
    /** Registers up to 100 such patients with their encryption keys, all or none. Only a call for one patient has an event. For hospital-admin. */
    registerPatients(patients: NewPatient[]): Promise<void>;
    /** Agrees to replace a witness, first as the hospital and then as the new witness and the one that stays. For hospital-admin. */
    replaceWitness(hospital: string, old: string, new_: string): Promise<Home>;
    /** Reports as a new witness that its vault is filled, and how many items it could not recover. For hospital-admin. */
    finishReplacement(hospital: string, missing: number): Promise<Home>;
    /** Replaces the caller's notice to the other holders of a home channel. For hospital-admin. */
    post(hospital: string, topic: string, text: string): Promise<void>;
    /** Lists the notices of a home channel's holders. For hospital-admin. */
    notices(hospital: string): Promise<HomeNotice[]>;
    /** Lists the patients on a hospital's home channel. For hospital-admin. */
    residents(hospital: string, after: string): Promise<Page<string>>;
    /** Lists the home channels, including those that are not open yet. For any member. */
    listAll(): Promise<Home[]>;
    /** Lists the open home channels. For any member. */
    list(): Promise<Home[]>;
    /** Returns the name of the channel that has a patient's care. For any member. */
    channelOf(patientId: string): Promise<string>;
    /** Returns the caller's registration, the open home channels, a patient's channel, and a record's channel if this peer can tell. Name a record only to a peer of your own organisation. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    lookup(patientId: string, recordId?: string): Promise<Lookup>;
    /** Says which of the caller's organisation's people have no permit and no open referral on this channel, if they have signed a permission to ask. For hospital-admin. */
    unrelated(permissions: HomesPermission[]): Promise<Unrelated>;
    /** Returns a proof if this channel has the object whose id matches a prefix and a hash. For any member. */
    find(kind: string, prefix: string, digest: string): Promise<string | null>;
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
    /** Suspends a person or another registrar of the caller's organisation. For hospital-admin. */
    suspend(subjectId: string): Promise<void>;
    /** Reinstates a suspended person. For hospital-admin. */
    reinstate(subjectId: string): Promise<void>;
    /** Writes a salted commitment to the caller's profile. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    upsertProfile(commitment: string): Promise<void>;
    /** Returns the caller's registration. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    me(): Promise<Subject>;
    /** Returns a person's public registration. For any member. */
    get(subjectId: string): Promise<PublicSubject>;
    /** Registers the caller's first encryption key, signed by the caller's certificate key. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    registerKey(registration: KeyRegistration): Promise<void>;
    /** Replaces the caller's encryption key with the next one in their key chain. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    rotateKey(registration: KeyRegistration): Promise<void>;
    /** Replaces both keys of a person of the caller's organisation, whose present key has signed for that. For hospital-admin. */
    replaceKey(subjectId: string, replacement: KeyReplacement): Promise<void>;
    /** Revokes the caller's encryption key. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    revokeKey(kid: string): Promise<void>;
    /** Returns a person's chain of encryption keys, oldest first. For any member. */
    keys(subjectId: string): Promise<EncryptionKey[]>;
    /** Designates a practitioner of the caller's organisation for break-glass access. For hospital-admin. */
    nameEmergency(subjectId: string, callOptions?: Options): Promise<EmergencyRole>;
    /** Approves a break-glass designation that another organisation made. For hospital-admin. */
    approveEmergency(subjectId: string): Promise<EmergencyRole>;
    /** Designates a practitioner's account of the caller's hospital as its downtime reader. For hospital-admin. */
    nameDowntimeReader(subjectId: string, callOptions?: Options): Promise<EmergencyRole>;
    /** Approves another hospital's downtime reader. For hospital-admin. */
    approveDowntimeReader(subjectId: string): Promise<EmergencyRole>;
    /** Lists an organisation's break-glass designations and downtime readers that have not ended. For hospital-admin, practitioner. */
    listDesignations(msp: string, after: string, limit: number): Promise<Page<Designation>>;
    /** Withdraws a break-glass designation, as either organisation. For hospital-admin. */
    endEmergency(subjectId: string): Promise<void>;
    /** Ends a break-glass designation after an unjustified use on a home channel; call it until it returns true. For auditor. */
    applyReview(subjectId: string): Promise<boolean>;
    /** Registers the key for which the caller's organisation receives break-glass key shares. For hospital-admin. */
    registerCustodian(registration: KeyRegistration): Promise<EncryptionKey>;
    /** Returns an organisation's custodian key. For any member. */
    custodian(msp: string): Promise<EncryptionKey>;
    /** Returns who designated and approved a practitioner for break-glass access. For any member. */
    emergency(subjectId: string): Promise<EmergencyRole>;
    /** Proposes a guardian for a patient of the caller's hospital. For hospital-admin. */
    addGuardian(guardian: NewGuardian, callOptions?: Options): Promise<Guardian>;
    /** Approves a guardian, as another organisation or as the patient who gave a power of attorney. For patient, hospital-admin. */
    approveGuardian(patientId: string, guardianId: string): Promise<Guardian>;
    /** Accepts a guardianship. For patient. */
    acceptGuardian(patientId: string): Promise<Guardian>;
    /** Ends a guardianship early, and revokes the permits that the guardian gave. For patient, hospital-admin. */
    endGuardian(patientId: string, guardianId: string): Promise<Guardian>;
    /** Checks the caller's guardianship; in a circle it lets the caller act for a ward of a home channel for an hour. For patient. */
    proveGuardianship(guardianship: Guardian): Promise<void>;
    /** Calls a function on behalf of the caller's ward. For patient. */
    actFor(patientId: string, call: WardCall): Promise<Acted>;
    /** Lists a patient's current and former guardians to the people concerned. For patient, hospital-admin. */
    guardians(patientId: string): Promise<Guardian[]>;
    /** Lists the caller's current wards. For patient. */
    wards(): Promise<Guardian[]>;
    /** Sets the caller's recovery contacts. For patient. */
    setRecovery(contacts: RecoveryContacts): Promise<RecoveryContacts>;
    /** Starts the recovery of the certificate key of a patient of the caller's hospital. For hospital-admin. */
    startRecovery(patientId: string, keyHash: string, callOptions?: Options): Promise<Recovery>;
    /** Agrees to a patient's new key, as one of their recovery contacts. For patient, practitioner, insurer, researcher, auditor, device, storage-provider, regulator. */
    voteRecovery(patientId: string, keyHash: string): Promise<Recovery>;
    /** Approves a patient's new key, as a second organisation. For hospital-admin. */
    approveRecovery(patientId: string, keyHash: string): Promise<Recovery>;
    /** Vetoes the recovery of the caller's key. For patient. */
    vetoRecovery(): Promise<void>;
    /** Confirms a recovery for the calling key: on the patient's home channel, then on the main channel until it returns true. For patient. */
    confirmRecovery(patientId: string): Promise<boolean>;
    /** Replaces a lost certificate key with the calling key, and registers its first encryption key. For patient. */
    finishRecovery(patientId: string, registration: KeyRegistration): Promise<void>;
    /** Returns a recovery in progress to the people concerned. For any member. */
    getRecovery(patientId: string): Promise<Recovery>;
    /** Attests a fact about a practitioner of another organisation. For hospital-admin. */
    attestProvider(attestation: NewAttestation): Promise<Attestation>;
    /** Disputes another organisation's attestation. For hospital-admin. */
    disputeAttestation(providerId: string, fact: Fact, org: string): Promise<Attestation>;
    /** Lists practitioners with other organisations' attestations. For any member. */
    directory(after: string, limit: number): Promise<Page<Provider>>;
    /** Escrows a reward for the organisations that verify a fact about a practitioner. For patient, practitioner, insurer, researcher, storage-provider. */
    askVerification(verification: NewVerification): Promise<Verification>;
    /** Divides a reward among the organisations that verified in time. For patient, practitioner, insurer, researcher, storage-provider. */
    settleVerification(verificationId: string): Promise<Verification>;
    /** Records the contact by which a patient of the caller's hospital can be located. For hospital-admin. */
    setContact(patientId: string, contact: string): Promise<void>;
    /** Returns which hospital to ask about the person with this contact. For hospital-admin. */
    locate(contact: string): Promise<Located>;
    /** Records that the caller's hospital has checked a patient's identity, as a salted commitment. For hospital-admin. */
    confirmPatient(patientId: string, commitment: string): Promise<void>;
    /** Withdraws the confirmation of a patient by the caller's hospital. For hospital-admin. */
    unconfirmPatient(patientId: string): Promise<void>;
    /** Returns the confirmations of up to 100 patients, as far as they are the caller or permit the caller to read. For patient, practitioner. */
    confirmations(patientIds: string[]): Promise<PatientConfirmation[]>;
    /** Records up to 100 sign-outs at the caller's portal in a block, as digests that only that portal can match. For hospital-admin. */
    recordSignOuts(digests: string[]): Promise<void>;
  };
  links: {
    /** Creates a link to some of the caller's records. For patient. */
    share(link: LinksNewLink): Promise<LinksLink>;
    /** Counts an opening or a wrong passcode at the caller's portal, and returns what remains. For hospital-admin. */
    open(linkId: string, decision: ("permit" | "deny")): Promise<LinksLink>;
    /** Revokes one of the caller's links. For patient. */
    revoke(linkId: string): Promise<LinksLink>;
    /** Returns a link of the caller or of their portal. For patient, hospital-admin. */
    get(linkId: string): Promise<LinksLink>;
    /** Returns whether the files of a counted opening may still be served. For hospital-admin. */
    serves(linkId: string): Promise<boolean>;
    /** Returns the caller's links, including recently ended ones. For patient. */
    mine(): Promise<LinksLink[]>;
  };
  moves: {
    /** Lets another hospital take a patient: as the patient, as their hospital, or as a witness if that hospital was removed. For patient, hospital-admin. */
    approve(patientId: string, hospital: string): Promise<void>;
    /** Begins or resumes a patient's move to the caller's home channel. For hospital-admin. */
    begin(patientId: string): Promise<PatientMove>;
    /** Cancels an unfinished move, and withdraws all approvals. For patient, hospital-admin. */
    cancel(patientId: string): Promise<void>;
    /** Ends the freezes on a home channel, so that a call refused with CR-CC-012 can be repeated. For any member. */
    interrupt(channel: string): Promise<void>;
    /** Changes the patient's channel and hospital, if both channels have the state with this digest. For hospital-admin. */
    finish(patientId: string, digest: string): Promise<PatientMove>;
    /** Returns a patient's latest move. For hospital-admin. */
    get(patientId: string): Promise<PatientMove | null>;
    /** Returns a token that changes whenever a move ends, so that a client can check a list over all channels. For any member. */
    lastEnded(): Promise<string>;
    /** Lists a hospital's patients who are not on the home channel of `to`. For hospital-admin. */
    patients(hospital: string, to: string, after: string): Promise<Page<string>>;
    /** On the source channel: returns a moving patient's state. For hospital-admin. */
    export(patientId: string): Promise<PatientState>;
    /** On the source channel: stops changes to the patient's state, and returns the round. For hospital-admin. */
    freeze(patientId: string): Promise<number>;
    /** On the destination: removes a part of the state of an earlier stay, and returns true once it can import. For hospital-admin. */
    prepare(patientId: string): Promise<boolean>;
    /** On the destination: returns the state imported so far. For hospital-admin. */
    imported(patientId: string): Promise<PatientState>;
    /** On the destination: stores rows of the patient's state, which stay hidden until the move is finished. For hospital-admin. */
    import(patientId: string, rows: StateRow[]): Promise<void>;
    /** On the destination: closes the import for a round, if the state has this digest. For hospital-admin. */
    accept(patientId: string, round: number, digest: string): Promise<void>;
  };
  office: {
    /** Names one of the caller's auditors as a records officer, or approves one that another hospital has named. For hospital-admin. */
    appoint(subjectId: string, callOptions?: Options): Promise<Officer>;
    /** Ends the appointment of one of the caller's records officers. For hospital-admin. */
    dismiss(subjectId: string): Promise<void>;
    /** Registers a records key, or gives officers their encrypted copies. For auditor. */
    addKeys(keys: OfficeKeys): Promise<Office>;
    /** Returns the caller's records office. For auditor, hospital-admin. */
    get(): Promise<Office>;
    /** Returns the records keys that two current officers of the caller's hospital have. For auditor, hospital-admin. */
    usableKeys(): Promise<string[]>;
    /** Signs a request to open a patient's records, which takes two officers and lasts 7 days. For auditor. */
    sign(request: NewOfficeRequest, callOptions?: Options): Promise<OfficeRequest>;
    /** Opens the versions of a record that the caller's hospital wrote, under a request that two officers have signed. For auditor. */
    open(recordId: string, requestId: string): Promise<CustodyAccess>;
    /** Lists a patient's audit log, under a request for a copy that two officers have signed. For auditor. */
    log(patientId: string, requestId: string, after: string, limit: number): Promise<Page<LoggedAction>>;
    /** Lists a patient's records: all for their hospital, and for others those that they wrote or that the given order holds. For auditor, hospital-admin, regulator. */
    records(patientId: string, after: string, limit: number, order?: string): Promise<Page<FiledRecord>>;
    /** Lists the records whose current version the caller's hospital wrote, on a channel that it holds. For auditor. */
    written(after: string, limit: number): Promise<Page<Record>>;
    /** Records a death, which takes two officers, or links a duplicate account, which takes an officer and another organisation. For auditor, hospital-admin. */
    close(closure: NewClosure, callOptions?: Options): Promise<("proposed" | "unfinished" | "done")>;
    /** Undoes a recorded death, or withdraws a proposal. Undoing a link takes an officer and then another organisation. For auditor, hospital-admin. */
    reopen(patientId: string, callOptions?: Options): Promise<("proposed" | "unfinished" | "done")>;
    /** Tells the main channel that an account of a home channel was closed or reopened; call it until it returns true. For auditor, hospital-admin. */
    publishClosure(news: ClosureNews): Promise<boolean>;
    /** Says whether a patient has died, or whether their account is a duplicate. For patient, practitioner, hospital-admin, auditor. */
    account(patientId: string): Promise<PatientAccount>;
  };
  passport: {
    /** Authorises a practitioner of the caller's hospital to issue health credentials. For hospital-admin. */
    nameIssuer(subjectId: string, address: string): Promise<Issuer>;
    /** Retires an issuer of the caller's hospital, or invalidates everything that they signed. For hospital-admin. */
    endIssuer(keyHash: string, standing: ("active" | "retired" | "withdrawn")): Promise<Issuer>;
    /** Revokes a health credential, as its issuer or an administrator of their hospital. For practitioner, hospital-admin. */
    revoke(keyHash: string, passportId: string): Promise<Issuer>;
    /** Lists all issuers. For any member. */
    issuers(after: string, limit: number): Promise<Page<Issuer>>;
    /** Returns an issuer's revoked health credentials. For any member. */
    revoked(keyHash: string): Promise<string[]>;
    /** Returns those of these active issuers who are suspended or whose key was replaced. For any member. */
    suspended(keyHashes: string[]): Promise<string[]>;
    /** Returns those of these record versions that were replaced, retracted or erased. For hospital-admin. */
    lapsed(versions: CertifiedVersion[]): Promise<CertifiedVersion[]>;
  };
  questions: {
    /** Creates a cohort that the caller's organisation may query. For researcher, practitioner. */
    openPool(pool: NewPool): Promise<Pool>;
    /** Agrees to a cohort for the caller's hospital, and names its responder. For hospital-admin. */
    nameAnswerer(poolId: string, subjectId: string): Promise<Pool>;
    /** Opts the calling patient in to a cohort. For patient. */
    join(poolId: string): Promise<Pool>;
    /** Opts the calling patient out of a cohort. For patient. */
    leave(poolId: string): Promise<void>;
    /** Lists all cohorts. For patient, practitioner, researcher, hospital-admin, regulator. */
    pools(after: string, limit: number): Promise<Page<Pool>>;
    /** Lists the cohorts to which the calling patient has opted in. For patient. */
    joined(after: string, limit: number): Promise<Page<string>>;
    /** Lists the patients whom the caller counts for a cohort. For practitioner. */
    members(poolId: string, after: string, limit: number): Promise<Page<string>>;
    /** Submits a query to a cohort's hospitals, and charges its privacy budget. For researcher, practitioner. */
    ask(question: NewQuestion): Promise<Question>;
    /** Submits the masked answer of the caller's hospital, once. For practitioner. */
    answer(questionId: string, numbers: string): Promise<void>;
    /** Returns a query and its answers so far to the researcher and the responders. For researcher, practitioner. */
    get(questionId: string): Promise<Answered>;
    /** Lists the queries that the caller has submitted or has to answer. For researcher, practitioner. */
    mine(after: string, limit: number): Promise<Page<string>>;
  };
  research: {
    /** Publishes a study and escrows all its rewards. For researcher. */
    publishStudy(study: NewStudy): Promise<Study>;
    /** Approves or rejects a new or suspended study, as its ethics board. For regulator. */
    approve(studyId: string, decision: ("permit" | "deny")): Promise<Study>;
    /** Stops recruitment and closes a study's contributions to researchers, until its ethics board approves it again. For regulator. */
    suspend(studyId: string): Promise<Study>;
    /** Reclaims a study's unearned rewards. For researcher. */
    settle(studyId: string): Promise<Study>;
    /** Returns a study. For patient, practitioner, researcher, regulator. */
    get(studyId: string): Promise<Study>;
    /** Lists the studies. For patient, practitioner, researcher, regulator. */
    list(after: string, limit: number): Promise<Page<Study>>;
    /** Invites a patient to a study. For patient, practitioner. */
    offer(studyId: string, patientId: string, place: number): Promise<Party>;
    /** Joins a study, consenting to its use of data, and pays the reward. For patient. */
    accept(acceptance: Acceptance): Promise<Party>;
    /** Declines an invitation to a study. For patient. */
    decline(studyId: string): Promise<Party>;
    /** Withdraws from a study. For patient. */
    withdraw(studyId: string): Promise<Party>;
    /** Lists the studies to which the calling patient was invited. For patient. */
    listMine(after: string, limit: number): Promise<Page<Party>>;
    /** Contributes a de-identified record to a study. For patient, practitioner. */
    contribute(studyId: string, recordId: string): Promise<Contribution>;
    /** Lists the records of a study's current participants. For researcher. */
    collect(studyId: string, after: string, limit: number): Promise<Page<Contribution>>;
    /** Asks the hospitals how many patients match a search. For researcher. */
    search(search: NewSearch): Promise<Search>;
    /** Answers a search for the caller's hospital; a count below the study's minimum must be given as 0. For practitioner. */
    answerSearch(searchId: string, count: number): Promise<ResearchAnswer>;
    /** Lists the hospitals' answers to a search. For researcher. */
    answers(searchId: string, after: string, limit: number): Promise<Page<ResearchAnswer>>;
  };
  storage: {
    /** Registers the caller as a provider, or changes its terms. For storage-provider. */
    registerProvider(provider: NewProvider): Promise<StorageProvider>;
    /** Stops accepting new objects. For storage-provider. */
    exit(): Promise<void>;
    /** Reports how long a retrieval took. For patient, practitioner, insurer, researcher. */
    reportLatency(providerId: string, ms: number): Promise<void>;
    /** Lists the objects that the calling provider stores, with their challenges. For storage-provider. */
    listDuties(after: string, limit: number): Promise<Page<Duty>>;
    /** Lists the providers. For any member. */
    listProviders(after: string, limit: number): Promise<Page<StorageProvider>>;
    /** Buys a quota with a deposit from which providers are paid. For patient, practitioner, insurer, researcher. */
    buyQuota(quota: NewQuota): Promise<Quota>;
    /** Closes a quota and returns the rest of its deposit. For patient, practitioner, insurer, researcher. */
    closeQuota(quotaId: string): Promise<Quota>;
    /** Returns a quota. For patient, practitioner, insurer, researcher. */
    getQuota(quotaId: string): Promise<Quota>;
    /** Pays a provider for an epoch in which it proved possession of an object. For storage-provider. */
    settle(objectId: string, epoch: number): Promise<string>;
    /** Places an object with providers. For patient, practitioner, insurer, researcher. */
    place(object: NewObject): Promise<Object>;
    /** Confirms that the provider has verified and stored an object. For storage-provider. */
    keep(objectId: string): Promise<void>;
    /** Assigns lost replicas to other providers. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    repair(objectId: string): Promise<Object>;
    /** Ends the storage of an object. For patient, practitioner, insurer, researcher. */
    remove(objectId: string): Promise<void>;
    /** Drops an object that is no longer paid for. For storage-provider. */
    drop(objectId: string): Promise<void>;
    /** Returns an object and its replicas to its owner and its providers. For patient, practitioner, insurer, researcher, storage-provider. */
    getObject(objectId: string): Promise<Object>;
    /** Opens a possession challenge for a replica, with a commitment to random bits. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    challenge(challenge: NewChallenge): Promise<Challenge>;
    /** Adds a third organisation's random bits. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    draw(challengeId: string, nonce: string): Promise<Challenge>;
    /** Reveals the challenger's random bits, which selects the block. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    reveal(challengeId: string, nonce: string): Promise<Challenge>;
    /** Presents the selected block, as transient data. For storage-provider. */
    respond(proof: BlockProof, callOptions?: Options): Promise<Challenge>;
    /** Ends a challenge whose next step was not taken in time. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    lapse(challengeId: string): Promise<Challenge>;
    /** Returns a challenge. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    getChallenge(challengeId: string): Promise<Challenge>;
    /** Lists the challenge steps, payments and repairs that the caller can make now. For storage-provider. */
    listTasks(after: string, limit: number): Promise<Page<StorageTask>>;
    /** Lists the caller's quotas. For patient, practitioner, insurer, researcher. */
    listQuotas(after: string, limit: number): Promise<Page<Quota>>;
    /** Lists the objects that the caller has placed. For patient, practitioner, insurer, researcher. */
    listObjects(after: string, limit: number): Promise<Page<Object>>;
  };
  telemetry: {
    /** Invites a device of the patient's home hospital to measure the patient. For patient. */
    linkDevice(link: NewLink): Promise<Link>;
    /** Accepts a device link and starts its chain of batches. For device. */
    acceptLink(linkId: string): Promise<Link>;
    /** Sets how long a batch of the link may last, from a minute to an hour. For device. */
    limitBatches(linkId: string, milliseconds: number): Promise<void>;
    /** Ends a device link. For patient, device. */
    unlinkDevice(linkId: string): Promise<void>;
    /** Erases the batches of an ended link that are not records. For patient. */
    eraseBatches(linkId: string): Promise<void>;
    /** Erases a link's batches on the channels that the caller has left, and returns false if there are none. It shows the link's id to all members. For patient. */
    eraseFormerBatches(linkId: string): Promise<boolean>;
    /** Adds a signed batch to the chain of a link. For device. */
    anchor(batch: NewBatch): Promise<void>;
    /** Sets an encrypted alert rule for a link. For practitioner. */
    setRule(rule: NewRule): Promise<Rule>;
    /** Ends an alert rule. For practitioner, patient. */
    endRule(ruleId: string): Promise<void>;
    /** Raises an alert for a rule, with a proof of the sample that triggered it. For device. */
    raiseAlert(alert: NewAlert): Promise<Alert>;
    /** Acknowledges an alert. For practitioner. */
    ack(alertId: string): Promise<Alert>;
    /** Escalates an alert that was not acknowledged in time. For patient, device, practitioner. */
    escalate(alertId: string): Promise<Alert>;
    /** Checks that a sample is in an anchored batch. For patient, device, practitioner. */
    proveSample(proof: SampleProof): Promise<TelemetryProven>;
    /** Returns a link and the head of its chain. For patient, device, practitioner. */
    getLink(linkId: string): Promise<{ link: Link; tip: Tip }>;
    /** Lists the calling patient's device links. For patient. */
    listLinks(after: string, limit: number): Promise<Page<Link>>;
    /** Lists the batches of a link, oldest first. For patient, device, practitioner. */
    listBatches(linkId: string, after: string, limit: number): Promise<Page<Batch>>;
    /** Lists the alerts that the caller may acknowledge, for `limit` patients at a time. For practitioner. */
    listOpenAlerts(after: string, limit: number): Promise<Page<OpenAlert>>;
    /** Lists the alerts of a link, oldest first. For patient, device, practitioner. */
    listAlerts(linkId: string, after: string, limit: number): Promise<Page<Alert>>;
  };
  token: {
    /** Sets the token's rules, once two organisations have submitted the same values. For hospital-admin. */
    init(settings: NewSettings, callOptions?: Options): Promise<Motion>;
    /** Issues tokens to a person, once two organisations have submitted the same values. For hospital-admin. */
    mint(mint: NewMoney, callOptions?: Options): Promise<Motion>;
    /** Burns the caller's tokens. For patient, practitioner, insurer, researcher, storage-provider. */
    burn(currency: Currency, amount: string): Promise<void>;
    /** Transfers the caller's tokens to another person. For patient, practitioner, insurer, researcher, storage-provider. */
    transfer(to: string, currency: Currency, amount: string): Promise<void>;
    /** Allows another person to spend up to an amount of the caller's tokens, if the current allowance is the expected one. For patient, practitioner, insurer, researcher, storage-provider. */
    approve(allowance: NewAllowance): Promise<void>;
    /** Transfers another person's tokens within their allowance to the caller. For patient, practitioner, insurer, researcher, storage-provider. */
    transferFrom(transfer: TransferFrom): Promise<void>;
    /** Merges the caller's pending credits into the settled balance. For patient, practitioner, insurer, researcher, storage-provider. */
    compact(fold: Fold): Promise<void>;
    /** Transfers the caller's CARE to another person, at most once for each id. For patient, practitioner, insurer, researcher, storage-provider. */
    transferOnce(id: string, to: string, amount: string): Promise<Debit>;
    /** Burns the caller's CARE, at most once for each id. For patient, practitioner, insurer, researcher, storage-provider. */
    burnOnce(id: string, amount: string): Promise<Debit>;
    /** Merges the burnt amounts, so that the total supply is quick to compute. For hospital-admin. */
    compactBurnt(fold: Fold): Promise<void>;
    /** Lists the burnt amounts that are not merged yet. For any member. */
    burnt(currency: Currency, limit: number): Promise<Waiting[]>;
    /** Places the caller's tokens in escrow for another person. For patient, practitioner, insurer, researcher, storage-provider. */
    hold(hold: NewHold): Promise<Hold>;
    /** Pays out an escrow, or returns it. For patient, practitioner, insurer, researcher, storage-provider. */
    releaseHold(holdId: string, release: ("pay" | "refund")): Promise<Hold>;
    /** Returns an account's balance to its owner or an auditor of their organisation. For patient, practitioner, insurer, researcher, auditor, storage-provider. */
    balanceOf(subjectId: string, currency: Currency): Promise<Balance>;
    /** Returns the total supply of a currency. For any member. */
    totalSupply(currency: Currency): Promise<Balance>;
    /** Returns the token's rules and the network's id. For any member. */
    settings(): Promise<Settings>;
    /** Lists the caller's pending credits. For patient, practitioner, insurer, researcher, storage-provider. */
    incoming(currency: Currency, limit: number): Promise<Waiting[]>;
    /** Lists the movements on the caller's account, oldest first by the signers' timestamps. For patient, practitioner, insurer, researcher, storage-provider. */
    statement(currency: Currency, after: string, limit: number): Promise<Page<TokenEntry>>;
    /** Records that fiat money was paid, signed by payer and payee. For patient, practitioner, insurer, researcher, storage-provider. */
    recordReceipt(receipt: NewReceipt): Promise<Receipt>;
    /** Returns a receipt to its payer or payee. For patient, practitioner, insurer, researcher, storage-provider. */
    receipt(receiptId: string): Promise<Receipt>;
    /** Returns the id under which the caller's next cross-channel transfer can be redeemed on this channel. For patient, practitioner, insurer, researcher, storage-provider. */
    nextNote(): Promise<string>;
    /** Burns the caller's CARE for a cross-channel transfer that a circle redeems. For patient, practitioner, insurer, researcher, storage-provider. */
    writeNote(noteId: string, amount: string): Promise<void>;
    /** Returns a cross-channel transfer to its owner. For patient, practitioner, insurer, researcher, storage-provider. */
    note(noteId: string): Promise<Note>;
    /** Credits the caller with the CARE of their next cross-channel transfer. For patient, practitioner, insurer, researcher, storage-provider. */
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
export type Action = "enrol" | "renew" | "changePlan" | "extend" | "terminate";
export type ActionKind = "open" | "add" | "addVersion" | "hide" | "unhide" | "retract" | "erase" | "transfer" | "grant" | "revoke" | "amend" | "refer" | "acceptReferral" | "endReferral" | "request" | "reject" | "link" | "unlink" | "setEmergency" | "breakGlass" | "review" | "claim" | "adjudicate" | "anchor" | "acceptGuardian" | "endGuardian" | "setRecovery" | "vetoRecovery" | "recover" | "mandate" | "endMandate" | "proposeGuardian" | "approveGuardian" | "proposeForWard" | "visitForWard" | "startRecovery" | "voteRecovery" | "approveRecovery" | "suspend" | "reinstate" | "confirm" | "unconfirm" | "setContact" | "liftBlock" | "hold" | "releaseHold" | "setRetention" | "askWithdrawal" | "contribute" | "approveMove" | "cancelMove" | "approveMandate" | "reportDeath" | "recordDeath" | "undoDeath" | "proposeLink" | "linkAccount" | "unlinkAccount" | "startScreening" | "releaseScreened" | "stopScreening" | "eraseBatches" | "replaceKey" | "keepDowntimeCopy" | "proposeUnlink" | "proposeLiftBlock" | "contestGuardian" | "cancelRequest" | "objectToRequest" | "copyForDowntime" | "list" | "passKey" | "endAccess" | "withdraw";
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
export type AppliedBenefit = {
  category?: string | null;
  reached: string[];
  sharing?: CostSharing | null;
  thousandths?: number | null;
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
export type ApprovalKind = "guardian" | "contestGuardian" | "liftBlock" | "recovery" | "death" | "link" | "unlink" | "courtOrder" | "subjectAccess" | "correction" | "restoration" | "withdrawal" | "hold" | "releaseHold" | "officer" | "designation" | "audit" | "tokenRules" | "mint" | "jurisdiction" | "retention";
export type ApprovalRequest = {
  approver?: string | null;
  attachment?: Attachment | null;
  audience: string[];
  expires: number;
  id: string;
  kind: ApprovalKind;
  notBefore?: number | null;
  objected?: number | null;
  opened: number;
  patient?: string | null;
  person?: string | null;
  proposer: string;
  second: SecondParty;
  secretUntil?: number | null;
  signatures: Signature[];
  status: ApprovalRequestStatus;
  terms: string;
};
export type ApprovalRequestStatus = "open" | "approved" | "lapsed" | "objected" | "declined";
export type Attachment = {
  cid: string;
  keeper: string;
  key: string;
  size: number;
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
export type AuthorisationAnswer = {
  decision: ("permit" | "deny");
  from?: number | null;
  id: string;
  units?: number | null;
  until?: number | null;
};
export type AuthorisationDetails = {
  authorisation: Authorisation;
  from?: number | null;
  patient: string;
  plan: string;
  units?: number | null;
  until?: number | null;
  used?: number | null;
  withdrawn?: number | null;
};
export type AuthorisationRequest = {
  from?: number | null;
  id: string;
  patient: string;
  plan: string;
  service: string;
  units?: number | null;
  until?: number | null;
};
export type AuthorisedService = {
  salt: string;
  tag: string;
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
export type BenefitStatement = {
  deductibleLeft?: number | null;
  outOfPocketLeft?: number | null;
  services: ServiceBenefit[];
};
export type Benefits = {
  complete: boolean;
  covered: boolean;
  currency?: string | null;
  day: number;
  deductibleLeft?: number | null;
  elsewhereAsOf?: number | null;
  enrolment?: Enrolment | null;
  inNetwork: boolean;
  outOfPocketLeft?: number | null;
  patient: string;
  plan?: Plan | null;
  yearEnd?: number | null;
  yearStart?: number | null;
};
export type BlockProof = {
  challenge: string;
  path: string[];
};
export type BookablePractitioner = {
  org: string;
  practitioner: string;
  specialties: Specialty[];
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
export type CertifiedVersion = {
  record: string;
  version: number;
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
export type ClaimAdoption = {
  authorised: AuthorisedService[];
  claim: string;
  currency: string;
  lines?: string | null;
  outcomes: Outcome[];
  year?: number | null;
};
export type ClaimAmounts = {
  allowed: number;
  coinsurance: number;
  copay: number;
  deductible: number;
  insurer: number;
  otherPayer: number;
  patient: number;
  submitted: number;
  uncovered: number;
  writeOff: number;
};
export type ClaimBreakdown = {
  benefits: AppliedBenefit[];
  patientPaid: number;
};
export type ClaimEntry = {
  claim: Claim;
  needsAdoption: boolean;
  payee: string;
  provisional?: string | null;
  receivedMicros: number;
  state: ClaimsState;
  unsettled: UnsettledPayee[];
  version: number;
  waiting: boolean;
};
export type ClaimExplanation = {
  currency: string;
  decided: boolean;
  entry: ClaimEntry;
  history: ClaimStep[];
  lines: ExplainedLine[];
  number?: string | null;
  outcome?: Outcome | null;
  overpaid: number;
  paid: number;
  reason?: string | null;
  settlements: ClaimSettlement[];
  totals: ClaimAmounts;
};
export type ClaimFacts = {
  memberNumber?: string | null;
  otherPayer?: OtherPayer | null;
  priorResults: PriorResult[];
  stated: StatedLine[];
};
export type ClaimFilter = {
  from?: number | null;
  states?: ("submitted" | "adjudicated" | "appealed")[] | null;
  unpaid?: boolean | null;
  until?: number | null;
};
export type ClaimPayment = {
  claims: string[];
  id: string;
  offsetPlans: string[];
  payee: string;
  plan: string;
  reference?: string | null;
};
export type ClaimQuery = {
  patient?: string | null;
  plan?: string | null;
  queue?: ("waiting" | "unsettled" | "overpaid") | null;
};
export type ClaimSettlement = {
  amount: number;
  at?: number | null;
  payee: string;
  remittance?: string | null;
};
export type ClaimStep = {
  at: number;
  reason?: string | null;
  state: ClaimsState;
  version: number;
};
export type ClaimsReason = "late" | "excluded" | "notCovered" | "outside" | "unauthorised" | "covered" | "aboveAllowed" | "copay" | "deductible" | "coinsurance" | "maximum";
export type ClaimsReason143 = "late" | "excluded" | "notCovered" | "outside" | "unauthorised" | "covered" | "aboveAllowed" | "copay" | "deductible" | "coinsurance" | "maximum" | "noCoverage" | "otherPlan" | "partlyCovered" | "duplicate" | "unitsExceeded" | "otherPayer" | "denied" | "voided" | "closed";
export type ClaimsState = "submitted" | "pended" | "adjudicated" | "denied" | "appealed" | "reopened" | "voided" | "closed";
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
export type Closure = {
  approvedBy?: string | null;
  at: number;
  denials: string[];
  proposedBy: string;
  terms: NewClosure;
};
export type ClosureNews = {
  duplicateOf?: string | null;
  isClosed: boolean;
  patient: string;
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
export type CopayPer = "visit" | "day" | "stay" | "item";
export type CostSharing = {
  coinsuranceBps: number;
  coinsuranceMax?: number | null;
  coinsuranceMin?: number | null;
  copay: number;
  copayDaysMax?: number | null;
  copayFirst: boolean;
  copayPer: CopayPer;
  deductible: boolean;
};
export type CoverChange = {
  action: Action;
  from?: number | null;
  id: string;
  patient: string;
  plan: string;
  secret: string;
  until?: number | null;
};
export type CoverPeriod = {
  from: number;
  until: number;
};
export type CoverPeriods = {
  id: string;
  patient: string;
  periods: CoverPeriod[];
  plan: string;
  secret: string;
};
export type CoverResult = {
  enrolment: Enrolment;
  previousPlan?: string | null;
  review: boolean;
};
export type CoverReview = {
  patient: string;
  plans: string[];
  providers: string[];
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
export type CustodyAccess = {
  at: number;
  reader: string;
  record: Record;
  request: string;
  versions: Version[];
};
export type Debit = {
  amount: string;
  at: number;
  id: string;
  repeated: boolean;
  to?: string | null;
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
export type Designation = {
  isApproved: boolean;
  isReader: boolean;
  keyHash: string;
  subject: string;
};
export type DeskBenefits = {
  benefits?: BenefitStatement | null;
  external: boolean;
  hasConsent?: boolean | null;
  stated?: number | null;
};
export type DowntimeCopy = {
  org: string;
  since: number;
  until: number;
};
export type DowntimeReading = {
  at: number;
  clinician: string;
  id: string;
  patient: string;
  reason: string;
};
export type DowntimeSummary = {
  denied: string[];
  isSelection: boolean;
  leftOut: number;
  records: Record[];
  until?: number | null;
};
export type Duty = {
  challenge?: Challenge | null;
  object: Object;
};
export type Effect = "created" | "replaced" | "voided" | "unchanged" | "superseded" | "awaitingClaim";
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
export type ExplainedLine = {
  amounts: ClaimAmounts;
  authorisations: string[];
  deductibleCredit: number;
  from?: number | null;
  reasons: ClaimsReason143[];
  sequence: number;
  units: number;
  until?: number | null;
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
export type Feed = {
  ended: boolean;
  read?: number | null;
};
export type FiledRecord = {
  hold?: LegalHold | null;
  kept: Kept;
  record: Record;
  withdrawn: boolean;
  written: number[];
};
export type FilingCheck = {
  claim?: Claim | null;
  effect: Effect;
  needsRecord: boolean;
  needsSubmit: boolean;
  warnings: Warning[];
};
export type FilingResult = {
  claim?: Claim | null;
  effect: Effect;
};
export type Fold = {
  currency: Currency;
  transactions: string[];
};
export type FormerWitness = {
  org: string;
  released: boolean;
  successor: string;
};
export type FreeSlot = {
  offer?: SlotOffer | null;
  slot: Slot;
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
export type Ground = "court-order" | "subject-access" | "correction" | "lost-keys";
export type Group = "CO" | "PR" | "OA" | "PI";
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
export type Home = {
  channel: string;
  former: FormerWitness[];
  hospital: string;
  joining?: string | null;
  pending: string[];
  replacement?: WitnessReplacement | null;
  witnesses: string[];
};
export type HomeNotice = {
  org: string;
  text: string;
  topic: string;
};
export type HomesPermission = {
  publicKey: string;
  signature: string;
  subject: string;
  until: number;
};
export type Instalment = {
  amount: number;
  due: number;
  late: boolean;
  paid?: number | null;
};
export type InstalmentCredit = {
  reduction: number;
  refundDue: number;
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
export type KeyAudience = {
  custodians: Custodian[];
  readers: Recipient[];
};
export type KeyCopy = {
  kid: string;
  officer: string;
  officerKid: string;
  sealed: string;
};
export type KeyRegistration = {
  key: string;
  kid: string;
  previous?: string | null;
  seq: number;
  signature: string;
  suite: number;
};
export type KeyReplacement = {
  newKey: string;
  oldKey: string;
  registration: KeyRegistration;
  signature: string;
};
export type Kind = "clinical" | "imaging" | "administrative" | "telemetry" | "research";
export type LegalHold = {
  at: number;
  by: string[];
  order: string;
  released: string[];
};
export type LineAdjustment = {
  amount: number;
  group: Group;
  reason: string;
};
export type LineOutcome = {
  allowed: number;
  coinsurance: number;
  copay: number;
  deductible: number;
  insurer: number;
  patient: number;
  reasons: ClaimsReason[];
  submitted: number;
  uncovered: number;
  writeOff: number;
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
export type ListedChart = {
  digest: string;
  grants: Grant[];
  owner: string;
  records: number;
  versionsByOthers: number;
};
export type Located = {
  home: string;
};
export type LoggedAction = {
  actor: string;
  at: number;
  decision: ("permit" | "deny");
  grants: string[];
  ground?: Ground | null;
  isByRepresentative: boolean;
  isThroughLink: boolean;
  isUnjustified: boolean;
  kind: ActionKind;
  object: string;
  onBehalfOf?: string | null;
  org: string;
  patient?: string | null;
  purpose?: Purpose | null;
  tx: string;
};
export type Lookup = {
  caller: Subject;
  channel: string;
  homes: Home[];
  recordChannel?: string | null;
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
export type MemberAccount = {
  elsewhere: YearUsage[];
  groups: string[];
  memberNumber?: string | null;
  needsAdoption: boolean;
  patient: string;
  years: YearUsage[];
};
export type MemberFamily = {
  keys: string[];
  relatives?: YearUsage[] | null;
  subscriber: string;
};
export type MigrationProgress = {
  done: boolean;
};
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
export type NewClosure = {
  duplicateOf?: string | null;
  evidence: string;
  patient: string;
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
export type NewFiling = {
  appeal?: string | null;
  authorisations?: string[] | null;
  encounter?: string | null;
  id: string;
  patient: string;
  payee?: string | null;
  plan: string;
  record?: string | null;
  replaces?: string | null;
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
export type NewOfficeRequest = {
  ground: Ground;
  patient: string;
  reason: string;
  records: string[];
};
export type NewPatient = {
  id: string;
  publicKey: string;
  registration: KeyRegistration;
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
export type Office = {
  copies: KeyCopy[];
  keys: string[];
  officers: Officer[];
};
export type OfficeKeys = {
  copies: KeyCopy[];
  registration?: KeyRegistration | null;
};
export type OfficeRequest = {
  at: number;
  id: string;
  signers: string[];
  terms: NewOfficeRequest;
  used: boolean;
};
export type Officer = {
  approvedBy?: string | null;
  subject: string;
};
export type OpenAlert = {
  alert: Alert;
  patient: string;
};
export type OpenAuthorisation = {
  code?: string | null;
  details: AuthorisationDetails;
};
export type OpenResult = {
  decision: ("permit" | "deny");
  record?: Record | null;
  stored: number;
};
export type Org = {
  kind: ("hospital" | "insurer" | "research");
  msp: string;
  registered: number;
};
export type OrgSettings = {
  fileHash?: string | null;
  jurisdiction?: string | null;
  revision?: number | null;
};
export type OtherPayer = {
  paid: number;
  remaining?: number | null;
};
export type Outcome = {
  claim: string;
  deductible: number;
  lines: LineOutcome[];
  outOfPocket: number;
  round: number;
  salt: string;
  totals: Totals;
};
export type Overpayment = {
  amount: number;
  insurer: string;
  payee: string;
  plan: string;
};
export type OverpaymentRefund = {
  amount: number;
  id: string;
  payee: string;
  plan: string;
  reference?: string | null;
};
export type Override = {
  count: number;
  kind: OverrideKind;
};
export type OverrideKind = "objection" | "blockStays" | "block" | "screening" | "key" | "permits" | "guardianships" | "records" | "hiddenRecords" | "retention" | "erasure" | "hold" | "death" | "keptIsDead" | "denials" | "twoPeople" | "wards";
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
export type PatientAccount = {
  closure?: Closure | null;
  deceased: boolean;
  duplicateOf?: string | null;
  duplicates: string[];
  guardians: Guardian[];
  recoveryContacts: string[];
  wasLinked: boolean;
};
export type PatientConfirmation = {
  at: number;
  commitment?: string | null;
  org: string;
  patient: string;
};
export type PatientMove = {
  destination: string;
  firstRound: number;
  former: string[];
  from: string;
  holders: string[];
  patient: string;
  round: number;
  source: string;
  sourceHolders: string[];
  status: ("running" | "cancelled" | "finished");
  to: string;
  until: number;
};
export type PatientState = {
  digest: string;
  frozen?: number | null;
  rows: StateRow[];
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
export type PlanDetails = {
  migrated: boolean;
  options: PlanOptions;
  plan: Plan;
};
export type PlanOptions = {
  billed?: string | null;
  decimals?: number | null;
  yearStartDay?: number | null;
  yearStartMonth?: number | null;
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
export type PresentedCard = {
  patient: string;
  plan: string;
  sealed: string;
};
export type PriorResult = {
  allowed?: number | null;
  paid: number;
  remaining?: number | null;
};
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
export type ProviderPayee = {
  payee?: string | null;
  provider?: string | null;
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
export type QueuedRequest = {
  isYourTurn: boolean;
  mayCancel: boolean;
  mayObject: boolean;
  overrides?: Override[] | null;
  request: ApprovalRequest;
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
export type ReceivedInstalment = {
  amount: number;
  number: number;
  paid: number;
  plan: string;
};
export type RecentChart = {
  added: number;
  digest: string;
  owner: string;
  revised: string[];
  versionsByOthers: number;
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
export type RegulatorVotes = {
  named: boolean;
  org: string;
  votes: string[];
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
export type RemittanceAdvice = {
  details: RemittanceDetails;
  lines: RemittanceLine[];
  missing: string[];
};
export type RemittanceDetails = {
  carriedForward: number;
  offset: number;
  patients: string[];
  plan: string;
  provider: string;
  reference?: string | null;
  remittance: Remittance;
};
export type RemittanceLine = {
  amount: number;
  claim: string;
  number?: string | null;
  paidBefore: number;
  patient: string;
  reasons: ClaimsReason143[];
  state: ClaimsState;
  totals: ClaimAmounts;
};
export type RemittedDecision = {
  claim: string;
  decision?: StatedDecision | null;
  reversed?: StatedDecision | null;
};
export type RemittedServices = {
  claim: string;
  lines: ExplainedLine[];
  memberNumber?: string | null;
  reversed: ExplainedLine[];
};
export type ReplayResult = {
  adoptions: ClaimAdoption[];
  lost: string[];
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
export type ReviewProgress = {
  done: boolean;
  reopened: string[];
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
export type ScheduledVisit = {
  location?: string | null;
  mode: ("in-person" | "video" | "phone");
  org: string;
  visit: Match;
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
export type ScreenedVersion = {
  id: string;
  version: number;
};
export type Screening = {
  enabled: boolean;
  withheld: boolean;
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
export type SecondParty = "otherMember" | "colleague" | "patient" | "registrar";
export type ServiceBenefit = {
  name?: string | null;
  sharing?: CostSharing | null;
};
export type Settings = {
  careCap: string;
  creditCap: string;
  network: string;
};
export type Signature = {
  at: number;
  by: string;
  org: string;
  role: Role;
};
export type SignedState = {
  payeeSignature?: string | null;
  payerSignature?: string | null;
  state: State;
};
export type Slot = {
  end: number;
  families: Specialty[];
  id: string;
  mode: ("in-person" | "video" | "phone");
  org: string;
  practitioner: string;
  start: number;
  status: SlotStatus;
};
export type SlotOffer = {
  location?: string | null;
  rate: number;
};
export type SlotStatus = "open" | "taken" | "used" | "withdrawn";
export type Specialty = "general" | "internal" | "cardiology" | "endocrinology" | "gastro" | "nephrology" | "pulmonology" | "rheumatology" | "oncology" | "surgery" | "orthopaedics" | "urology" | "vascular" | "neurology" | "psychiatry" | "paediatrics" | "gynaecology" | "dermatology" | "eyes" | "ear-nose";
export type State = {
  balPayee: string;
  balPayer: string;
  funding: number;
  invoice?: string | null;
  meterSeconds: number;
  seq: number;
};
export type StateRow = {
  key: string;
  value: string;
};
export type StatedDecision = {
  codes?: string | null;
  lines: StatedLine[];
};
export type StatedLine = {
  adjustments: LineAdjustment[];
  paid: number;
  remarks: string[];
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
export type StorageAction = "challenge" | "draw" | "reveal" | "lapse" | "settle" | "repair" | "drop";
export type StorageProvider = {
  id: string;
  latencyMs: number;
  org: string;
  reputation: number;
  status: ("open" | "leaving");
  terms: NewProvider;
  used: number;
};
export type StorageTask = {
  action: StorageAction;
  challenge?: string | null;
  epoch: number;
  object: string;
  provider: string;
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
export type Totals = {
  insurer: number;
  patient: number;
  submitted: number;
  writeOff: number;
};
export type TransferFrom = {
  amount: string;
  currency: Currency;
  from: string;
  to: string;
};
export type Unrelated = {
  lastMove: string;
  people: string[];
};
export type UnsettledPayee = {
  overpaid: boolean;
  payee: string;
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
export type Warning = "uncoveredLines" | "duplicateLines" | "originalMissing" | "numberInUse" | "payeeNotRegistered";
export type WitnessReplacement = {
  new: string;
  old: string;
  pending: string[];
};
export type YearUsage = {
  currency: string;
  deductible: number;
  outOfPocket: number;
  yearStart: number;
};

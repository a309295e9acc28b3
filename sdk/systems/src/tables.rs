// @generated from sdk/systems/definitions/chart/. Do not edit: run `make reference`.

//! Tables that the JavaScript chart model has too.

/// The most warnings that one drug gets for one code, word or class.
pub(crate) const MATCHES_MAX: usize = 20;
/// An allergen's name with one of these words points elsewhere, or names a whole group of drugs.
pub(crate) const VAGUE: &str = "see,siehe,antibiotic,antibiotics,antibiotika,various,multiple,several,other,unknown,unspecified";
/// The most entries that one alert quotes for each side. It implicates all of them.
pub(crate) const QUOTED_MAX: usize = 5;
/// SNOMED CT's codes for kinds of allergy, such as "allergy to food", which name no substance.
pub(crate) const ALLERGY_KINDS: &str = "59037007 235719002 255620007 373873005 414285001 418038007 418471000 419511003 420134006 426232007 609328004";
/// From SNOMED CT and from the International Patient Summary.
pub(crate) const DENIAL_CODES: [(&[&str], &str); 6] = [(&["716186003", "160244002", "160245001", "787481004", "no-known-allergies", "no-known-problems", "no-known-medications"], "Everything"), (&["409137002", "no-known-medication-allergies"], "Category:medication"), (&["429625007", "no-known-food-allergies"], "Category:food"), (&["428607008", "no-known-environmental-allergies"], "Category:environment"), (&["1003774007", "716184000"], "Substance:latex"), (&["1287211007", "1631000175102", "no-allergy-info", "no-problem-info", "no-medication-info"], "Nothing")];
pub(crate) const DENIAL_SCOPES: [(&[&str], &str); 5] = [(&["nkda", "drug", "drugs", "medication", "medications"], "Category:medication"), (&["nkfa", "food"], "Category:food"), (&["environmental"], "Category:environment"), (&["latex"], "Substance:latex"), (&["information"], "Nothing")];
/// A name that has only these words, those of `DENIAL_SCOPES`, and begins with one of the first five, is a denial.
pub(crate) const DENIAL_WORDS: [&str; 19] = ["no", "none", "nka", "nkda", "nkfa", "known", "active", "current", "about", "or", "and", "allergy", "allergies", "problem", "problems", "situation", "on", "file", "history"];
/// The hours in each unit of time.
pub(crate) const HOURS: [(&str, &str); 5] = [("h hour hours", "1"), ("d day days", "24"), ("wk week weeks", "168"), ("mo month months", "720"), ("a year years", "8760")];
/// A longer duration is a placeholder.
pub(crate) const HOURS_MAX: i64 = 1000000;
/// A shorter word, such as a unit or the letter of a vitamin, does not identify a substance by itself.
pub(crate) const NAME_LETTERS_MIN: usize = 4;
/// A word with at least this many letters is compared without a last vowel, which differs between languages.
pub(crate) const STEM_LETTERS_MIN: usize = 7;
/// German joins these to the name of the substance.
pub(crate) const COMPOUND_ENDS: [&str; 4] = ["allergien", "allergie", "unvertraglichkeit", "intoleranz"];
/// Keeps the cost linear in the length of a name.
pub(crate) const BEGINNING_WORDS_MAX: usize = 8;
pub(crate) const REACTIONS: &str = "allergy,allergies,allergie,allergic to,allergic reaction,adverse reaction,hypersensitivity,intolerance";
pub(crate) const SEVERE: &str = "anaphylaxis,anaphylactic,anaphylactoid,anaphylaxie,angioedema,stevens johnson,epidermal necrolysis,induced thrombocytopenia";
/// These are reactions if the name also gives a known drug as their cause.
pub(crate) const HARMS: &str = "dress,agranulocytosis,neutropenia,rhabdomyolysis,myopathy,rash,eruption,urticaria,hives,hepatitis,liver injury,pancreatitis,bronchospasm,torsades,malignant hyperthermia,neuroleptic malignant";
pub(crate) const CAUSES: &str = "due to,induced,caused by,secondary to,after,from,following";
/// In a drug's name, the word after one of these is not an ingredient. Neither is the word before one of `FREE_OF`.
pub(crate) const WITHOUT: [&str; 4] = ["no", "non", "without", "ohne"];
pub(crate) const FREE_OF: [&str; 2] = ["free", "frei"];
/// A clause that begins like this says that there is no reaction.
pub(crate) const TOLERATED: &str = "tolerates,not allergic,no allergy,no allergic,no known allergy,no history of allergy,no adverse,no rash,no side effects,allergy ruled out";
/// The usual treatments of a reaction. Any other drug that the patient was "treated with" may be its cause.
pub(crate) const REMEDIES: &str = "adrenaline,epinephrine,epipen,hydrocortisone,prednisolone,prednisone,methylprednisolone,dexamethasone,betamethasone,steroids,antihistamine,antihistamines,cetirizine,loratadine,diphenhydramine,chlorphenamine,salbutamol,albuterol";
/// A note with one of these words gives the reason for a stop.
pub(crate) const STOPPED: &str = "stopped,discontinued,ceased,abgesetzt";
/// An adverse event that is named like this is no reaction to the drug.
pub(crate) const OMISSIONS: &str = "omitted,omission,missed,delayed,not given,not administered";
/// "Mother has noticed a rash" is about the patient.
pub(crate) const REPORTED: &str = "noticed,observed,reported,said,seen,told";
/// A family history with one of these words may be about the patient too.
pub(crate) const OWN: &str = "personal,patient,pt,own,self,also";
/// ICD-10's "allergy status to drugs".
pub(crate) const ALLERGY_STATUS: &str = "Z88";
/// A shorter ATC code names a class of drugs.
pub(crate) const ATC_SUBSTANCE_CHARS: usize = 7;
/// An order with one of these statuses has never taken effect, so it replaces nothing.
pub(crate) const VOID: [&str; 3] = ["cancelled", "draft", "entered in error"];
pub(crate) const STOPS: [&str; 3] = ["stopped", "not taken", "revoked"];
pub(crate) const DRUG_TYPES: [&str; 7] = ["AdverseEvent", "AllergyIntolerance", "Condition", "Flag", "MedicationRequest", "MedicationStatement", "Medication"];
pub(crate) const TEST_TYPES: [&str; 4] = ["Observation", "DiagnosticReport", "Procedure", "ServiceRequest"];
/// The most open entries of the same drug that are named.
pub(crate) const DUPLICATES_MAX: usize = 5;
/// The words and SNOMED CT codes of routes and forms, and the route that each shows. A drug without any is taken by mouth. They only keep entries apart.
pub(crate) const ROUTES: [(&str, &str); 10] = [("oral,orally,mouth,po,per os,26643006", ""), ("topical,cutaneous,cream,ointment,gel,lotion,shampoo,6064005", "skin"), ("transdermal,patch,45890007", "patch"), ("ophthalmic,eye,54485002", "eye"), ("otic,ear,10547007", "ear"), ("nasal,46713006", "nose"), ("inhalation,inhaler,inhaled,447694001", "lung"), ("rectal,suppository,enema,37161004", "rectum"), ("vaginal,16857009", "vagina"), ("injection,injectable,syringe,infusion,intravenous,iv,intramuscular,subcutaneous,47625008,78421000,34206005", "injection")];
/// Fields that say who recorded a fact, where and when, and nothing about the patient's health. **Every other field is clinical:** it is shown, and entries that differ in it are never merged.
pub(crate) const ADMINISTRATIVE: &str = "resourceType meta language text contained identifier masterIdentifier groupIdentifier subject patient encounter context recorder asserter requester performer resultsInterpreter informationSource author authenticator attester custodian recordedDate authoredOn dateAsserted recorded recordedOn issued basedOn insurance account serviceProvider participant eventHistory primarySource instantiatesCanonical instantiatesUri";
/// When the fact itself happened.
pub(crate) const EVENT_DATES: [&str; 14] = ["effectiveDateTime", "effectiveInstant", "effectivePeriod.start", "effectivePeriod.end", "occurrenceDateTime", "performedDateTime", "performedPeriod.start", "onsetDateTime", "onsetPeriod.start", "period.start", "whenHandedOver", "timingDateTime", "dateTime", "date"];
pub(crate) const FLAW_TAG: &str = "urn:carecord:flaw";
/// The flaws that can change what a resource says. The others concern only the operator.
pub(crate) const CLINICAL_FLAWS: [&str; 2] = ["duplicate-id", "duplicate-field"];
/// When a fact was written down.
pub(crate) const RECORDED: [&str; 7] = ["authoredOn", "recordedDate", "dateAsserted", "issued", "recorded", "recordedOn", "created"];
/// Who a resource says stands behind it.
pub(crate) const PEOPLE: [&str; 7] = ["requester", "asserter", "informationSource", "performer.actor", "performer", "author", "recorder"];
/// The LOINC codes of a document's sections, what they list, and the topic and type of their entries.
pub(crate) const SECTIONS: [(&str, &str, &str, &str); 3] = [("48765-2", "allergies", "Allergy", "AllergyIntolerance"), ("10160-0", "medications", "Medication", "MedicationStatement"), ("11450-4", "problems", "Problem", "Condition")];
/// A narrative with only these words lists nothing.
pub(crate) const EMPTY_WORDS: &str = "no none not known nka nkda information available data recorded documented on file for this section active current drug allergy allergies medication medications problem problems";
pub(crate) const ENTERED_IN_ERROR: &str = "entered in error";
/// The status of a current order that says what must not be done.
pub(crate) const FORBIDDEN: &str = "must not be given";
/// HL7's codes come before a system's own codes beside them. Older systems use SNOMED CT for the same.
pub(crate) const CLINICAL: [(&str, &str); 9] = [("active", "active"), ("recurrence", "recurrence"), ("relapse", "relapse"), ("remission", "remission"), ("inactive", "inactive"), ("resolved", "resolved"), ("55561003", "active"), ("73425007", "inactive"), ("413322009", "resolved")];
pub(crate) const VERIFICATION: [&str; 6] = ["entered-in-error", "refuted", "unconfirmed", "provisional", "differential", "confirmed"];
pub(crate) const CURRENT: [&str; 8] = ["active", "current", "recurrence", "relapse", "remission", "on hold", "intended", "in progress"];
pub(crate) const PAST: [&str; 13] = ["inactive", "resolved", "completed", "stopped", "cancelled", "revoked", "rejected", "not taken", "not done", "declined", "superseded", "finished", "entered in error"];
/// The fields that a status covers.
pub(crate) const STATUS_FIELDS: [&str; 3] = ["status", "clinicalStatus", "verificationStatus"];
pub(crate) const ORDERS: [&str; 3] = ["MedicationRequest", "MedicationStatement", "Medication"];
/// Types that are administrative, or that other resources describe when they refer to them. Every other type is in the chart.
pub(crate) const NOT_CLINICAL: &str = "Account AuditEvent Binary BodyStructure Bundle ChargeItem Claim ClaimResponse CodeSystem Coverage CoverageEligibilityRequest CoverageEligibilityResponse Endpoint ExplanationOfBenefit Group HealthcareService Invoice Location Medication MessageHeader OperationOutcome Organization Parameters Patient PaymentNotice PaymentReconciliation Person Practitioner PractitionerRole Provenance Questionnaire Schedule Slot Specimen Substance SupplyDelivery ValueSet";
/// The Consent scope, Consent categories, and LOINC codes of advance directives and resuscitation orders.
pub(crate) const DIRECTIVE_CODES: [&str; 12] = ["adr", "acd", "dnr", "hcd", "polst", "42348-3", "45473-6", "75320-2", "75773-2", "81334-5", "86533-7", "304253006"];
pub(crate) const PROVENANCE_LABELS: &str = "http://terminology.hl7.org/CodeSystem/v3-ObservationValue";
/// A synchronised record begins with this, and then has the name of its source system.
pub(crate) const SYSTEM_MARK: &str = "{\"meta\":{\"source\":\"urn:carecord:sync:";
/// A system that has not been read for this long is reported as stale. A nightly export may miss one night.
pub(crate) const STALE_S: i64 = 259200;
/// The issue code with which sync says that its source no longer has the patient.
pub(crate) const DEPARTED: &str = "not-found";
/// A larger record is taken for a picture.
pub(crate) const RECORD_BYTES_MAX: u64 = 33554432;
/// Fields that name the patient whom a resource is about.
pub(crate) const ABOUT: [&str; 5] = ["subject", "patient", "beneficiary", "for", "individual"];
/// The id under which a result that is preliminary again contains its last final version.
pub(crate) const REOPENED_ID: &str = "carecord-reopened";
/// HL7's classes of an encounter in which the hospital gives the drugs.
pub(crate) const WARD_CLASSES: [&str; 6] = ["IMP", "ACUTE", "NONAC", "EMER", "OBSENC", "SS"];
/// HL7's categories of an order that is for use at home, wherever it was written.
pub(crate) const HOME_CATEGORIES: [&str; 4] = ["outpatient", "community", "discharge", "patientspecified"];
/// The flags with which a list says that an entry has ended: their names, and HL7's two codes.
pub(crate) const ENDING_FLAGS: [&str; 6] = ["ceased", "cancelled", "stopped", "discontinued", "http://terminology.hl7.org/CodeSystem/list-item-flag|03", "http://terminology.hl7.org/CodeSystem/list-item-flag|05"];
/// Sync takes a document apart, so it tags the Composition. The tag's code is the Bundle's identifier, or else `document`.
pub(crate) const DOCUMENT_TAG: &str = "urn:carecord:document";
/// An attachment whose content type has one of these words is a text for people, and is shown whole.
pub(crate) const READ_TYPES: &str = "plain,html,xhtml,rtf,markdown";
/// How XML begins in base64, with and without a byte order mark. Servers often call it plain text.
pub(crate) const XML_HEADS: [&str; 3] = ["PD94bWw", "77u/PD94bWw", "PENsaW5pY2FsRG9jdW1lbnQ"];
/// A Bundle of one of these types that begins with a Composition is a document. Converters give them the last two.
pub(crate) const DOCUMENT_BUNDLES: [&str; 3] = ["document", "batch", "transaction"];
/// An order with one of these intents is only a suggestion, whatever its status.
pub(crate) const PROPOSALS: [&str; 2] = ["proposal", "option"];
/// What hospitals call a patient whose name they do not know yet.
pub(crate) const PLACEHOLDERS: &str = "baby babyboy babygirl boy girl infant newborn unknown";
/// Each group is one name, with those of its short forms and spellings that no rule finds.
pub(crate) const SHORT_FORMS: &str = "abigail abby gail,alexander alexandra sandy sasha sandra,andrew andy drew,anthony antonia tony toni,catherine katherine kathleen katharina kate katie kathy kitty,charles charlie chuck,charlotte lottie,dorothy dot dolly,edward eddie ted ned,elizabeth elisabeth liz lizzie beth betty betsy lisa,francis franz frank,frederick friedrich freddie fritz,henry harry hank,james jim jimmy jamie,john jack johnny,johannes hans,joseph josef joe sepp,lawrence larry,margaret margarete maggie meg peggy greta,mary molly polly,michael mike mick,nicholas nick,patricia patty trish,rebecca becky,richard rick dick,robert bob bobby,sarah sally,stephen steven steve,susan sue,theodore ted teddy,thomas tom tommy,victoria vicky,william bill billy liam,ahmed ahmad,aisha ayesha,eleanor elinor,geoffrey jeffrey jeffery,hussein hussain husain,kathryn katherine catherine katharine,lindsay lindsey,mohammed mohamed mohammad mohamad muhammad muhammed muhamad,sean shaun shawn,yusuf yousef youssef yousuf";
/// Shorter beginnings fit too many names: Mary is not Martha.
pub(crate) const NAME_STEM_LETTERS_MIN: usize = 4;
/// Spellings that systems use for one another.
pub(crate) const FOLDED: [(&str, &str); 8] = [("ß", "ss"), ("æ", "a"), ("ø", "o"), ("ł", "l"), ("ae", "a"), ("oe", "o"), ("ue", "u"), ("aa", "a")];
/// The most registrations whose record numbers are compared.
pub(crate) const COMPARED_MAX: usize = 50;
/// A subject that has only a name is somebody else if the name has one of these words, and none of the patient's.
pub(crate) const OTHER_PEOPLE: &str = "donor,mother,father,fetus,foetus,baby,newborn,spouse,partner,sibling,twin,brother,sister";
/// The beginnings of ICD-10's codes for a family history.
pub(crate) const FAMILY_ICD: [&str; 5] = ["Z80", "Z81", "Z82", "Z83", "Z84"];
/// SNOMED CT's and LOINC's codes for the category or the finding "family history".
pub(crate) const FAMILY_CODES: [&str; 4] = ["57177007", "416471007", "281666001", "10157-6"];
/// In a record with more Patients than this, they are not compared.
pub(crate) const PATIENTS_MAX: usize = 100;
/// Lists to which every hospital contributes, so that each hospital's number and spelling finds the patient.
pub(crate) const POOLED: [&str; 2] = ["identifier", "name"];
/// Taken from another hospital if the leading registration lacks them.
pub(crate) const FILLED: [&str; 5] = ["birthDate", "gender", "address", "telecom", "communication"];
/// The statuses of a result, in the order in which they follow.
pub(crate) const STAGES: [&str; 7] = ["registered", "partial", "preliminary", "final", "appended", "amended", "corrected"];
pub(crate) const CORRECTED: [&str; 2] = ["amended", "corrected"];
/// A number with more leading or trailing zeros than this is written with an exponent.
pub(crate) const ZEROS_MAX: usize = 20;
/// The JSON parser keeps this many digits of a fraction. In a longer one it can change the last digits.
pub(crate) const EXACT_DIGITS_MAX: usize = 15;
/// What is shown of such a number.
pub(crate) const ROUNDED_DIGITS: usize = 10;
/// HL7's ObservationInterpretation codes, the most urgent first.
pub(crate) const FLAGS: [(&str, &str); 27] = [("HH", "critically high"), ("LL", "critically low"), ("AA", "critically abnormal"), ("HU", "very high"), ("LU", "very low"), ("H", "high"), ("L", "low"), ("HX", "above the threshold"), ("LX", "below the threshold"), ("A", "abnormal"), (">", "above the measurable range"), ("<", "below the measurable range"), ("U", "significantly increased"), ("D", "significantly decreased"), ("POS", "positive"), ("DET", "detected"), ("RR", "reactive"), ("R", "resistant"), ("NS", "not susceptible"), ("I", "intermediate"), ("IND", "indeterminate"), ("E", "equivocal"), ("NEG", "negative"), ("ND", "not detected"), ("NR", "non-reactive"), ("S", "susceptible"), ("N", "normal")];
/// Parts of the URIs and OIDs under which HL7 has published those codes, in lower case.
pub(crate) const FLAG_SYSTEMS: [&str; 6] = ["observationinterpretation", "observation-interpretation", "v2-0078", "v2/0078", "2.16.840.1.113883.5.83", "2.16.840.1.113883.12.78"];
pub(crate) const CRITICAL_CODES: [&str; 3] = ["HH", "LL", "AA"];
pub(crate) const CRITICAL_WORDS: &str = "critical,critically,panic,kritisch";
pub(crate) const NOT_CRITICAL: &str = "not critical,not critically,non critical,no critical,no panic,not panic,not a critical,nicht kritisch";
/// Codes that the word "critical" beside them makes more precise. It contradicts the others.
pub(crate) const ABNORMAL_CODES: [&str; 12] = ["H", "L", "HU", "LU", "HX", "LX", "A", ">", "<", "POS", "DET", "RR"];
/// A flag without HL7's code is understood if it has one of these words.
pub(crate) const FLAG_WORDS: &str = "critical,critically,panic,high,low,normal,abnormal,above,below,elevated,raised,increased,decreased,positive,negative,detected,reactive,resistant,susceptible,sensitive,intermediate,indeterminate,equivocal,within";
/// A culture's report has organisms, an organism has a panel, and that has the susceptibilities.
pub(crate) const PANEL_DEPTH_MAX: usize = 6;
/// An order repeats a test that was done within so many days.
pub(crate) const RECENT_DAYS: i64 = 14;
pub(crate) const DONE: [&str; 6] = ["final", "amended", "corrected", "appended", "preliminary", "completed"];
/// Words in a test's name that do not tell it from another test with the same LOINC code.
pub(crate) const NEUTRAL_WORDS: &str = "and blood by count in level levels mass measurement moles of or plasma result serum test the volume";
/// Words that do, whoever uses them. So does any number, as in "2 h after the meal".
pub(crate) const QUALIFIERS: &str = "left right links rechts fasting random peak trough pre post before after standing sitting supine lying arterial venous capillary urine csf fluid ionized ionised free direct corrected estimated target goal fetal cord";
/// A result that is dated later than this after it was stored has a wrong date.
pub(crate) const FUTURE_MAX_S: i64 = 172800;
/// Laboratories write these in the place of a result.
pub(crate) const FAILURES: &str = "unknown,rejected,cancelled,canceled,pending,insufficient,inadequate,unsatisfactory,invalid,indeterminate,inconclusive,hemolyzed,haemolysed,clotted,contaminated,qns,tnp,unable,not done,not performed,not sufficient,see note,see notes,see comment,see comments,see below,see report,specimen lost,sample lost,in process,in progress,to follow,n a,not available,not applicable,not tested,not received,no result";
pub(crate) const UNSETTLED: [&str; 3] = ["registered", "preliminary", "partial"];
/// A culture or a smear has one of these in its name. It has found an organism unless its value begins with a negation.
pub(crate) const CULTURES: &str = "culture,cultures,identified,organism,isolate,kultur,blutkultur,urinkultur,stain,smear,erreger";
pub(crate) const NEGATIONS: &str = "no not none negative absent normal sterile ngtd kein keine nicht negativ steril";
/// Cultures that are less than this apart are several samples of one illness.
pub(crate) const CULTURES_APART_S: i64 = 86400;
/// A negative culture that is still incubating has a phrase of each list, whatever its status.
pub(crate) const NO_GROWTH: &str = "growth,ngtd,isolated,negative,wachstum";
pub(crate) const INTERIM: &str = "to date,ngtd,so far,thus far,yet,preliminary,prelim,interim,continues,continuing,12 hours,18 hours,24 hours,36 hours,48 hours,24h,48h,1 day,2 days,day 1,day 2,bisher,bislang,vorlaufig";
/// Spellings in lower case, each with its dimension and its power of ten.
pub(crate) const UNITS: [(&str, &str, &str); 32] = [("kg kilogram kilograms", "g", "3"), ("g gm gram grams", "g", "0"), ("mg milligram milligrams", "g", "-3"), ("ug mcg microgram micrograms", "g", "-6"), ("ng", "g", "-9"), ("pg", "g", "-12"), ("mol", "mol", "0"), ("mmol", "mol", "-3"), ("umol", "mol", "-6"), ("nmol", "mol", "-9"), ("pmol", "mol", "-12"), ("meq mval", "eq", "-3"), ("l liter litre", "l", "0"), ("dl", "l", "-1"), ("ml cc", "l", "-3"), ("ul mm3 cumm mcl", "l", "-6"), ("nl", "l", "-9"), ("pl", "l", "-12"), ("fl", "l", "-15"), ("ku kiu", "u", "3"), ("u iu ie unit units", "u", "0"), ("mu miu", "u", "-3"), ("uu uiu", "u", "-6"), ("m", "m", "0"), ("cm", "m", "-2"), ("mm", "m", "-3"), ("1 cells beats breaths", "", "0"), ("k thou thousand", "", "3"), ("mill million mio", "", "6"), ("min minute", "min", "0"), ("cel degc °c", "cel", "0"), ("degf °f", "degf", "0")];
pub(crate) const UNIT_PARTS_MAX: usize = 3;
/// A result with one of these as its value or flag is about an organism.
pub(crate) const SUSCEPTIBILITIES: [&str; 7] = ["r", "s", "sdd", "resistant", "susceptible", "sensitive", "intermediate"];
/// The most Medication and Substance resources that are followed from one entry.
pub(crate) const PRODUCTS_MAX: usize = 100;
/// Where resources say what they are about, in order of preference.
pub(crate) const CONCEPTS: [&str; 8] = ["code", "event", "vaccineCode", "medicationCodeableConcept", "type", "relationship", "description", "category"];
/// Where they have a name that is no concept.
pub(crate) const TITLES: [&str; 3] = ["title", "deviceName.name", "name"];
/// The types that end the name of a choice field such as `onsetDateTime`, longer names first.
pub(crate) const CHOICE_TYPES: &str = "CodeableConcept SampledData Attachment Annotation Reference Canonical PositiveInt UnsignedInt DateTime Duration Markdown Quantity Boolean Decimal Instant Integer Coding Period String Timing Range Ratio Code Date Time Age Uri Url";
pub(crate) const CHOICES: &str = "abatement age answer asNeeded born bounds deceased detail dose doseNumber due effective item medication occurrence onset performed product quantity rate reason reported scheduled seriesDoses source start timing value";
/// Labels that are not just the field's name in words.
pub(crate) const LABELS: [(&str, &str); 10] = [("abatement", "ended"), ("bodySite", "site"), ("bounds", "period"), ("dispenseRequest", "supply"), ("effective", "period"), ("hasMember", "includes"), ("modifierExtension", "IMPORTANT"), ("numberOfRepeatsAllowed", "refills"), ("offset", "offset in minutes"), ("result", "includes")];
pub(crate) const LOINC: &str = "http://loinc.org";
pub(crate) const SNOMED: &str = "http://snomed.info/sct";
pub(crate) const RXNORM: &str = "http://www.nlm.nih.gov/research/umls/rxnorm";
pub(crate) const ATC: &str = "http://www.whocc.no/atc";
/// Systems whose codes say that there is no code.
pub(crate) const ABSENT_SYSTEMS: [&str; 3] = ["NullFlavor", "data-absent-reason", "2.16.840.1.113883.5.1008"];
/// The URIs of code systems that converters write as OIDs, or in older spellings.
pub(crate) const SYSTEMS: [(&str, &[&str]); 5] = [("http://loinc.org", &["2.16.840.1.113883.6.1", "loinc.org"]), ("http://snomed.info/sct", &["2.16.840.1.113883.6.96", "snomed.info/sct"]), ("http://www.nlm.nih.gov/research/umls/rxnorm", &["2.16.840.1.113883.6.88", "www.nlm.nih.gov/research/umls/rxnorm"]), ("http://www.whocc.no/atc", &["2.16.840.1.113883.6.73", "www.whocc.no/atc", "fhir.de/CodeSystem/bfarm/atc"]), ("http://hl7.org/fhir/sid/icd-10-cm", &["2.16.840.1.113883.6.90"])];
/// Codes that systems put on many different things: "vital signs", "laboratory studies", "miscellaneous test" and their like.
pub(crate) const GENERAL: [(&str, &[&str]); 2] = [("http://loinc.org", &["8716-3", "85353-1", "26436-6", "30954-2", "11502-2", "19146-0", "75321-0"]), ("http://snomed.info/sct", &["46680005", "74964007", "261665006", "64572001", "404684003", "55607006", "416098002", "419199007", "105590001", "410942007"])];
pub(crate) const TIME_UNITS: [(&str, &str); 7] = [("s", "second"), ("min", "minute"), ("h", "hour"), ("d", "day"), ("wk", "week"), ("mo", "month"), ("a", "year")];
pub(crate) const EVENTS: [(&str, &str); 19] = [("MORN", "in the morning"), ("NOON", "at noon"), ("AFT", "in the afternoon"), ("EVE", "in the evening"), ("NIGHT", "at night"), ("HS", "at bedtime"), ("WAKE", "on waking"), ("C", "with meals"), ("CM", "with breakfast"), ("CD", "with lunch"), ("CV", "with dinner"), ("AC", "before meals"), ("ACM", "before breakfast"), ("ACD", "before lunch"), ("ACV", "before dinner"), ("PC", "after meals"), ("PCM", "after breakfast"), ("PCD", "after lunch"), ("PCV", "after dinner")];
pub(crate) const REPEAT: [&str; 9] = ["frequency", "frequencyMax", "period", "periodMax", "periodUnit", "duration", "durationMax", "durationUnit", "when"];
pub(crate) const QUANTITY: [&str; 5] = ["value", "comparator", "unit", "system", "code"];
pub(crate) const ATTACHMENT: [&str; 8] = ["contentType", "data", "url", "size", "hash", "title", "language", "creation"];

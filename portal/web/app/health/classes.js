// The subjects that a patient can hide, by the codes, labels and words that reveal them. No clinician has reviewed these tables.

/**
 * Each pattern matches the start of a code without its dots.
 * @typedef {object} Subject
 * @property {RegExp} icd10
 * @property {RegExp} pcs ICD-10-PCS
 * @property {RegExp} icd9
 * @property {RegExp} icpc
 * @property {RegExp} atc
 * @property {RegExp} label HL7's sensitivity labels
 * @property {string} codes common SNOMED CT and LOINC codes. Their hierarchies are not known here
 * @property {string} words in English and German, with the generic names of the drug classes
 */

/** @type {Record<string, Subject>} */
export const SUBJECTS = {
  mental: {
    icd10: /^(F0[4-9]|F[2-9]|X[67]|X8[0-4]|R45|T1491|T43|Z865|Z915|Z818|Z004|Z133|O906|O9934)/,
    pcs: /^G/,
    icd9: /^(29[3-9]|30[0-26-9]|31|E95|V11|V6284)/,
    icpc: /^P(0|2[2-9]|7[1-9]|[89])/,
    atc: /^N0(5|6[ABC])/,
    label: /^(PSY|PSYTHPN|MH|BH|EMOTDIS|COGN|DVD)$/,
    codes:
      "74732009 35489007 370143000 36923009 66344007 48694002 197480006 21897009 80583007 371631005 47505003 191736004 13746004 58214004 68890003 69322001 406506008 35919005 72366004 56882008 78004001 20010003 33449004 6471006 82313006 248062006 75516001 23835007 44249-1 44261-6 55757-9 55758-7 69737-5 70274-6 89204-2 71354-5 93373-9 14334-7",
    words:
      "psych, mental health, mental disorder, depress, dysthym, anxiety, angst, phobi, bipolar, manic episode, manisch, schizo, delusion, hallucinat, halluzinat, suicid, suizid, self-harm, self harm, selbstverletz, panic, panik, ptsd, ptbs, traumatic stress, belastungsstörung, adjustment disorder, anpassungsstörung, obsessive, zwangsstörung, ocd, adhd, adhs, attention deficit, autis, personality disorder, persönlichkeitsstörung, eating disorder, essstörung, anorexi, bulimi, phq, gad-7, " +
      "sertralin, oxetin, citalopram, fluvoxamin, faxin, mirtazapin, trazodon, bupropion, agomelatin, triptylin, ipramin, doxepin, moclobemid, phenelzin, tranylcypromin, lithium, quetiapin, olanzapin, clozapin, asenapin, peridon, peridol, piprazol, lurasidon, ziprasidon, cariprazin, sulprid, sulpirid, chlorpromazin, phenazin, pentixol, penthixol, azepam, alprazolam, buspiron, methylphenidat, amfetamin, amphetamin, zoloft, prozac, paxil, lexapro, cipralex, celexa, effexor, cymbalta, wellbutrin, abilify, seroquel, zyprexa, risperdal, xanax, ativan, valium, ritalin, adderall",
  },
  sexual: {
    icd10:
      /^(A5|A6[0-4]|B2[0-4]|R75|Z21|Z044|Z113|Z114|Z20[26]|Z717|O|Z3|Z640|Z70|Z725|Z975|N4[68]|N5[23]|N7[0-7]|N9[1-8]|F52|F6[4-6]|T7[46]2|Y05)/,
    pcs: /^(1|0[UV]|0W[48Q][MN]|B[UVY]|8E0ZXY1)/,
    icd9: /^(042|09|0541|07811|302|60[67]|61[4-6]|62[68]|6[3-7]|V08|V2[2-8])/,
    icpc: /^(W|B90|P0[7-9]|X(2[34]|7[0-4]|9[0-2])|Y(0[78]|1[034]|2[45]|7[0-26]))/,
    atc: /^(G0[123]|G04BE|J05A([EFGJR]|X(0[789]|2[39]|31)))/,
    label: /^(HIV|STD|SEX|SDV|PREGNANT|GENDER|MST)$/,
    codes:
      "86406008 165816005 62479008 8098009 105629000 240589008 15628003 76272004 33839006 77386006 72892002 17369002 19169002 57797005 386639001 34801009 13197004 65200003 22523008 6738008 860914002 82810-3 2106-3 2118-8 19080-1 11778-8 11636-8 11640-0 11612-9 11613-7 11614-5 56888-1 75622-1 7917-8 7918-6 20447-9 25836-8 21613-5 43304-5 24111-7 43305-2 20507-0 76690-7",
    words:
      "sexual, sexuell, pregnan, schwanger, abort, miscarriage, fehlgeburt, contracept, kontrazept, verhütung, infertil, ivf, iud, vasectom, vasektom, erectile, erektil, gender dysphoria, hiv, aids, hpv, sti, chlamyd, gonorrh, syphilis, trichomon, genital, " +
      "gestrel, gestimat, ethinyl, norethi, drospirenon, dienogest, medroxyprogest, ulipristal, mifepriston, clomifen, clomiphen, tenofovir, emtricitabin, lamivudin, abacavir, tegravir, efavirenz, rilpivirin, darunavir, atazanavir, truvada, biktarvy, sildenafil, tadalafil, vardenafil, viagra",
  },
  substances: {
    icd10:
      /^(F1|F55|K70|K292|K852|K860|G312|G621|I426|E244|T40|T51|R78[0-5]|X4[25]|Y9[01]|Z50[23]|Z71[45]|Z72[12]|Z864|O993[12])/,
    pcs: /^H/,
    icd9: /^(29[12]|30[3-5]|571[0-3]|9650|980)/,
    icpc: /^P1[5-9]/,
    atc: /^N07B/,
    label: /^(ETH|ETHUD|OPIOIDUD|SUD|42CFRPart2)$/,
    codes:
      "7200002 66590003 15167005 191816009 66214007 26416006 75544000 5602001 31956009 85005007 6525002 55680006 361055000 228366006 228273003 191480000 72109-2 75626-2 75624-7 82667-7 74013-4 5643-2",
    words:
      "alcohol, alkohol, ethanol, addict, suchterkrank, drug abuse, drug use, drug dependence, drug screen, misuse, substance use, substance abuse, opioid dependence, opioid use, opioid abuse, opiate, drogen, entzug, overdose, überdosis, audit-c, cannabis, marijuana, cocaine, kokain, heroin, methamphetamin, " +
      "methadon, buprenorphin, naltrexon, naloxon, nalmefen, acamprosat, disulfiram, lofexidin, suboxone, subutex",
  },
};

/** Removes common words that only contain a subject's word, as "tympanic" contains "panic". @param {string} text without case and accents */
export const withoutLookalikes = (text) =>
  text.replace(/(his|tym)panic|[ck]ongenital|pho[tn]ophobi|\blangst|\b(st|segment|respiratory)[ -]depression/g, " ");

/** Each code system by its exact URIs. @type {Record<Exclude<keyof Subject, "words">, string[]>} */
const SYSTEMS = {
  icd10: [
    "http://hl7.org/fhir/sid/icd-10",
    "http://hl7.org/fhir/sid/icd-10-cm",
    "http://hl7.org/fhir/sid/icd-10-am",
    "http://hl7.org/fhir/sid/icd-10-de",
    "http://hl7.org/fhir/sid/icd-10-nl",
    "http://fhir.de/CodeSystem/bfarm/icd-10-gm",
    "http://fhir.de/CodeSystem/dimdi/icd-10-gm",
    "urn:oid:2.16.840.1.113883.6.3",
    "urn:oid:2.16.840.1.113883.6.90",
  ],
  pcs: ["http://www.cms.gov/Medicare/Coding/ICD10", "urn:oid:2.16.840.1.113883.6.4"],
  icd9: ["http://hl7.org/fhir/sid/icd-9-cm", "urn:oid:2.16.840.1.113883.6.103", "urn:oid:2.16.840.1.113883.6.2"],
  icpc: [
    "http://hl7.org/fhir/sid/icpc-1",
    "http://hl7.org/fhir/sid/icpc-1-nl",
    "http://hl7.org/fhir/sid/icpc-2",
    "urn:oid:2.16.840.1.113883.6.139",
    "urn:oid:2.16.840.1.113883.2.4.4.31.1",
  ],
  atc: [
    "http://www.whocc.no/atc",
    "http://fhir.de/CodeSystem/bfarm/atc",
    "http://fhir.de/CodeSystem/dimdi/atc",
    "urn:oid:2.16.840.1.113883.6.73",
  ],
  label: [
    "http://terminology.hl7.org/CodeSystem/v3-ActCode",
    "http://hl7.org/fhir/v3/ActCode",
    "urn:oid:2.16.840.1.113883.5.4",
  ],
  codes: [
    "http://snomed.info/sct",
    "http://loinc.org",
    "urn:oid:2.16.840.1.113883.6.96",
    "urn:oid:2.16.840.1.113883.6.1",
  ],
};

/** Other ways in which sources name those systems. They can suggest a subject, but never rule one out. @type {[keyof typeof SYSTEMS, RegExp][]} */
const VARIANTS = [
  ["codes", /snomed|loinc|113883\.6\.(96|1)$/i],
  ["icd10", /icd-?10(?!-?pcs)|cid-?10|cim-?10|cie-?10|113883\.6\.(3|90)(\.\d+)?$|1\.2\.276\.0\.76\.5\.\d+$/i],
  ["icd9", /icd-?9|113883\.6\.(103|42|2)$/i],
  ["icpc", /icpc|ciap|113883\.6\.139$|113883\.2\.4\.4\.31\.1$/i],
  ["atc", /\batc\b|113883\.6\.73$/i],
  ["label", /ActCode|sensitiv|security|113883\.5\.4$/i],
];

/**
 * The codes that are known to be about none of the subjects. Any code that is missing here is left to the patient.
 *
 * No ICD-10-CM code in it has a category for mental health, substances, pregnancy or reproduction in AHRQ's CCSR, and no ICD-10-PCS
 * code has one in its CCS. Left out of their ATC groups are opioids, cannabinoids, misoprostol and combinations with psycholeptics.
 * @type {Partial<Record<keyof typeof SYSTEMS, RegExp>>}
 */
const UNRELATED = {
  icd10:
    /^(A0|C(0|1|2|3|4[0-5]|50|6[4-7]|7[0-3]|9[0-5])|D[56]|E0|E1[01]|E78|E8[67]|G(2[05]|35|4[035]|5)|H|I(1|2|3|4[04-9]|5|6|7|8[0-3])|J|K(0|2[0-8]|3[05-8]|4|5|8[0-3])|L(0|1|2[0-8]|[3-9])|M(0[5-9]|1|[2-9])|N(0|1[0-9]|2|30)|S(0[0-5]|[24]|5[0-3]|6[0-3]|[7-9]))/,
  pcs: /^(?!04L[EF]|0L.H|0M.K)(0[2-9BCF]|0D[A-Z][1-9A-N]|0[L-S])/,
  // LOINC's vital signs, blood count, basic chemistry, lipids and HbA1c.
  codes:
    /^(8867-4|9279-1|8310-5|85354-9|8480-6|8462-4|8302-2|29463-7|39156-5|2708-6|59408-5|718-7|4544-3|789-8|6690-2|777-3|787-2|785-6|786-4|2951-2|2823-3|2075-0|2028-9|3094-0|2160-0|2345-7|17861-6|2093-3|2085-9|2571-8|13457-7|18262-6|4548-4)$/,
  atc: /^(?!A02BB|A03C|A04AD1|A06AH|A07DA|C03BA8|R05[DF]A|.{5}7)(A0[2-7]|A10|B01|C0[13789]|C10|H0[23]|M0[145]|N02B[AE]|R0[135]|S0[12])/,
};

/** @typedef {{ system?: string, code: string }} Coding */

const SYSTEM_NAMES = /** @type {(keyof typeof SYSTEMS)[]} */ (Object.keys(SYSTEMS));

/** @param {string} uri */
const systemOf = (uri) => SYSTEM_NAMES.find((name) => SYSTEMS[name].includes(uri));

/** @param {string} uri */
const likelySystemOf = (uri) => systemOf(uri) ?? VARIANTS.find(([, pattern]) => pattern.test(uri))?.[0];

/** @param {string} code */
const withoutDots = (code) => code.replace(/[.\s]/g, "");

/** Whether a table says that the code is about something else than every subject. @param {Coding} coding */
export function isUnrelated({ system = "", code }) {
  const name = systemOf(system);
  return Boolean(name && UNRELATED[name]?.test(withoutDots(code).toUpperCase()));
}

/** @param {Subject} subject @param {Coding} coding */
export function isAbout(subject, { system = "", code }) {
  const bare = withoutDots(code);
  // A code without a system counts if it looks like ICD-10. A wrong match only suggests one record too many.
  const name = !system && /^[a-z]\d\d/i.test(bare) ? "icd10" : likelySystemOf(system);
  if (name === "codes") return subject.codes.split(" ").includes(bare);
  return name !== undefined && (subject[name].test(bare) || subject[name].test(bare.toUpperCase()));
}

/** Every coding in a record's text, at any depth and in any version. That includes its security labels. @param {string} text @returns {Coding[]} */
export function codingsIn(text) {
  /** @type {Coding[]} */
  const found = [];
  const collect = (/** @type {string} */ _, /** @type {Record<string, unknown> | null} */ value) => {
    if (typeof value?.code === "string") found.push({ code: value.code, system: `${value.system ?? ""}` });
    return value;
  };
  const parses = (/** @type {string} */ json) => {
    try {
      return /^\s*[{[]/.test(json) && JSON.parse(json, collect);
    } catch {
      return false;
    }
  };
  if (!parses(text)) text.split("\n").forEach(parses);
  return found;
}

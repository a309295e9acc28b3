// A patient's chart in a test server, and the changes of each round.

export const KEY = "https://ehr.example/key";
export const MRN = "https://ehr.example/mrn";
const TERMINOLOGY = "http://terminology.hl7.org/CodeSystem";
const [LOINC, SNOMED] = ["http://loinc.org", "http://snomed.info/sct"];
const RXNORM = "http://www.nlm.nih.gov/research/umls/rxnorm";
const DAY_MS = 86_400_000;

export const coded = (system, code, display) => ({ coding: [{ system, code, display }], text: display });
const category = (system, code) => [coded(`${TERMINOLOGY}/${system}`, code)];
const dose = (value) => [{ doseAndRate: [{ doseQuantity: { value, unit: "mg" } }] }];

/**
 * Every resource has a key, which is stored as an identifier. The check uses it to recognise the resource in Carecord.
 * A vendor's `chart` has `carePlanCategory`, and may have `hasAbsoluteUrls`, `keepsDeletedAllergies` and `add(chart)`.
 */
export class Chart {
  #ehr;
  #time = Date.now() - DAY_MS;
  /** `Type/id` by key. */
  #names = new Map();

  /** @param {import("./server.js").Ehr} ehr @param {number} number */
  constructor(ehr, number) {
    this.#ehr = ehr;
    this.number = number;
    this.mrn = `00${number}`;
    this.#addPatientAndVisits();
    this.#addLists();
    this.#addResults();
    ehr.vendor.chart.add?.(this);
    this.#time = undefined;
  }

  get resources() {
    return [...this.#names.values()].map((it) => this.#ehr.resources.get(it)).filter(Boolean);
  }

  reference = (key) => ({ reference: this.#names.get(key) });

  add(resourceType, key, elements) {
    const value = `${this.number}-${key}`;
    const id = this.#ehr.vendor.id(value, resourceType);
    const identifier = resourceType === "Binary" ? undefined : [{ system: KEY, value }, ...(elements.identifier ?? [])];
    this.#names.set(key, `${resourceType}/${id}`);
    this.#ehr.put({ resourceType, id, ...elements, identifier }, this.#time);
  }

  /** Adds a resource about the patient, made during a visit if one is named. */
  about(resourceType, key, elements, visit) {
    const field = { AllergyIntolerance: "patient", Immunization: "patient", Coverage: "beneficiary" }[resourceType];
    const during = visit && { encounter: this.reference(visit) };
    this.add(resourceType, key, { [field ?? "subject"]: this.reference("patient"), ...during, ...elements });
  }

  change = (key, elements) => this.#ehr.put({ ...this.#ehr.resources.get(this.#names.get(key)), ...elements });

  remove = (...keys) => keys.map((it) => this.#ehr.resources.delete(this.#names.get(it)));

  /** Adds a Binary, and returns the attachment that points to it. */
  attachment(key, contentType, text) {
    this.add("Binary", key, { contentType, data: Buffer.from(text).toString("base64") });
    const prefix = this.#ehr.vendor.chart.hasAbsoluteUrls ? `${this.#ehr.base}/` : "";
    return { contentType, url: prefix + this.#names.get(key) };
  }

  note(key, attachment) {
    const [type, context] = [coded(LOINC, "11506-3", "Progress note"), { encounter: [this.reference("stay")] }];
    const category = [
      coded("http://hl7.org/fhir/us/core/CodeSystem/us-core-documentreference-category", "clinical-note"),
    ];
    this.about("DocumentReference", key, { status: "current", type, category, content: [{ attachment }], context });
  }

  visit(key, start, more) {
    const participant = [{ individual: this.reference("doctor") }];
    const kind = { system: `${TERMINOLOGY}/v3-ActCode`, code: "AMB" };
    this.about("Encounter", key, { status: "finished", class: kind, period: { start }, participant, ...more });
  }

  observation(key, [kind, loinc, name], [value, unit], day, visit) {
    const elements = {
      status: "final",
      category: category("observation-category", kind),
      code: coded(LOINC, loinc, name),
    };
    const measured = { effectiveDateTime: `${day}T08:15:00-05:00`, valueQuantity: { value, unit } };
    this.about("Observation", key, { ...elements, ...measured }, visit);
  }

  /** The changes before round 1, 2 and 3. Each round has a change and a deletion. */
  rounds = [
    () => {
      this.change("warfarin", { dosageInstruction: dose(2.5) });
      this.observation("potassium-3", ["laboratory", "2823-3", "Potassium"], [6.9, "mmol/L"], "2024-03-06", "stay");
      this.remove("sodium");
    },
    () => {
      this.change("potassium-3", { status: "corrected", valueQuantity: { value: 5.2, unit: "mmol/L" } });
      const verificationStatus = coded(`${TERMINOLOGY}/allergyintolerance-verification`, "entered-in-error");
      if (this.#ehr.vendor.chart.keepsDeletedAllergies)
        this.change("latex", { clinicalStatus: undefined, verificationStatus });
      else this.remove("latex");
      this.remove("metformin");
    },
    () => {
      this.note("note", this.attachment("amended", "text/html", `<p>Amended note of patient ${this.number}</p>`));
      this.remove("letter", "checkup", "bronchitis", "potassium-1", "weight");
      this.#ehr.withdrawn.add("Immunization");
    },
  ];

  #addPatientAndVisits() {
    const identifier = [{ system: MRN, value: this.mrn }];
    this.add("Patient", "patient", { identifier, gender: "female", birthDate: `196${this.number}-05-04` });
    this.add("Practitioner", "doctor", { name: [{ text: "Ward physician" }] });
    this.visit("checkup", "2023-09-12T10:00:00-04:00");
    this.visit("stay", "2024-03-05T07:00:00-05:00");
  }

  #addLists() {
    const allergy = (key, text, reaction) => {
      const clinicalStatus = coded(`${TERMINOLOGY}/allergyintolerance-clinical`, "active");
      const elements = { clinicalStatus, code: { text }, reaction: [{ manifestation: [{ text: reaction }] }] };
      this.about("AllergyIntolerance", key, elements);
    };
    allergy("penicillin", "Penicillin", "Anaphylaxis");
    allergy("latex", "Latex", "Rash");
    const problem = (kind, code, name) => ({
      clinicalStatus: coded(`${TERMINOLOGY}/condition-clinical`, "active"),
      category: category("condition-category", kind),
      code: coded(SNOMED, code, name),
    });
    this.about("Condition", "fibrillation", problem("problem-list-item", "49436004", "Atrial fibrillation"));
    this.about("Condition", "bronchitis", problem("encounter-diagnosis", "10509002", "Acute bronchitis"), "checkup");
    this.add("Medication", "drug", { code: coded(RXNORM, "11289", "Warfarin") });
    const order = { status: "active", intent: "order", medicationReference: this.reference("drug") };
    this.about("MedicationRequest", "warfarin", { ...order, dosageInstruction: dose(5) }, "stay");
    const reported = (code, name) => ({
      status: "active",
      intent: "plan",
      medicationCodeableConcept: coded(RXNORM, code, name),
    });
    this.about("MedicationRequest", "metformin", { ...reported("6809", "Metformin"), dosageInstruction: dose(500) });
    this.about("MedicationRequest", "ramipril", { ...reported("35296", "Ramipril"), dosageInstruction: dose(10) });
    const vaccineCode = coded("http://hl7.org/fhir/sid/cvx", "115", "Tdap");
    this.about("Immunization", "vaccine", { status: "completed", vaccineCode, occurrenceDateTime: "2021-06-01" });
    const performed = { status: "completed", code: { text: "Cardioversion" }, performedDateTime: "2024-03-05" };
    this.about("Procedure", "cardioversion", performed, "stay");
    this.about("CarePlan", "plan", {
      status: "active",
      intent: "plan",
      category: [this.#ehr.vendor.chart.carePlanCategory],
    });
  }

  #addResults() {
    const test = (loinc, name) => ["laboratory", loinc, name];
    this.observation("potassium-1", test("2823-3", "Potassium"), [4.1, "mmol/L"], "2023-09-12", "checkup");
    this.observation(
      "weight",
      ["vital-signs", "29463-7", "Body weight"],
      [70 + this.number, "kg"],
      "2023-09-12",
      "checkup",
    );
    this.observation("potassium-2", test("2823-3", "Potassium"), [4.4, "mmol/L"], "2024-03-05", "stay");
    this.observation("sodium", test("2951-2", "Sodium"), [139, "mmol/L"], "2024-03-05", "stay");
    this.observation("creatinine", test("2160-0", "Creatinine"), [1.3, "mg/dL"], "2024-03-05", "stay");
    this.observation("glucose", test("2345-7", "Glucose"), [104, "mg/dL"], "2024-03-05", "stay");
    this.observation("pulse", ["vital-signs", "8867-4", "Heart rate"], [118, "/min"], "2024-03-05", "stay");
    this.observation("mood", ["survey", "44261-6", "PHQ-9 total score"], [7, "{score}"], "2024-03-05");
    this.about(
      "DiagnosticReport",
      "panel",
      {
        status: "final",
        category: category("v2-0074", "LAB"),
        code: coded(LOINC, "51990-0", "Basic metabolic panel"),
        result: ["potassium-2", "creatinine"].map(this.reference),
        presentedForm: [this.attachment("report", "text/plain", `Laboratory report of patient ${this.number}`)],
      },
      "stay",
    );
    this.note("note", this.attachment("letter", "text/html", `<p>First note of patient ${this.number}: 37.2 °C</p>`));
  }
}

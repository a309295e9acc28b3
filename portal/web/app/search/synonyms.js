// Everyday words, and the words that records use for the same thing, in English and German.

/**
 * Each line has terms that find each other. After a colon come narrower terms, which those find, but which find only themselves.
 * They are written as `comparable` writes them. A term is found at the start of a word: one of up to four letters
 * only as a whole word, and one with a leading hyphen anywhere.
 */
const TABLE = `
tetanus, wundstarrkrampf, lockjaw: tdap, dtap, dtp, dpt, td, dt, boostrix, adacel, infanrix, revaxis, repevax
whooping cough, pertussis, keuchhusten: tdap, dtap, dtp, dpt, boostrix, adacel, infanrix, repevax
diphtheria, diphtherie: tdap, dtap, dtp, dpt, td, dt, boostrix, adacel, infanrix, revaxis, repevax
flu, influenza, grippe: fluzone, fluarix, fluad, flucelvax, vaxigrip, influvac
covid, coronavirus, sars-cov-2: comirnaty, spikevax, vaxzevria
corona: covid, sars-cov-2, comirnaty, spikevax, vaxzevria
measles, masern: mmr, mmrv, m-m-r, priorix
mumps: mmr, mmrv, m-m-r, priorix
rubella, roteln: mmr, mmrv, m-m-r, priorix
polio, kinderlahmung: ipv, opv
shingles, zoster, gurtelrose: shingrix, zostavax
chickenpox, chicken pox, varicella, windpocken, varizellen: mmrv, varivax
pneumonia, lungenentzundung, pneumonie: pneumococcal, pneumokokken
hepatitis b, hep b, hepb: engerix, twinrix
hpv, papillomavirus: gardasil
vaccine, vaccination, immunisation, immunization, jab, shot, impfung
blood thinner, anticoagulant, blutverdunner, gerinnungshemmer: warfarin, coumadin, phenprocoumon, marcumar, acenocoumarol, apixaban, eliquis, rivaroxaban, xarelto, edoxaban, lixiana, dabigatran, pradaxa, heparin, enoxaparin, dalteparin, clopidogrel, ticagrelor, prasugrel, aspirin, acetylsalicyl
painkiller, pain killer, analgesic, schmerzmittel: paracetamol, acetaminophen, ibuprofen, naproxen, diclofenac, meloxicam, metamizol, codeine, tramadol, morphin, oxycodon, hydrocodone, fentanyl
paracetamol, acetaminophen, tylenol, panadol
aspirin, acetylsalicylic, acetylsalicylsaure
salbutamol, albuterol, ventolin
adrenaline, epinephrine, epipen
water pill, water tablet, diuretic, wassertablette, diuretikum: furosemid, lasix, torasemid, torsemide, bumetanide, -thiazid, spironolacton, indapamid
antibiotic, antibiotikum, antibiotika: -cillin, cephalexin, cefalexin, cefuroxim, ceftriaxon, -thromycin, doxycyclin, -floxacin, nitrofurantoin, trimethoprim, clindamycin, metronidazol
antidepressant, antidepressivum: sertralin, -citalopram, fluoxetin, paroxetin, venlafaxin, duloxetin, mirtazapin, amitriptylin, bupropion
beta blocker, betablocker: bisoprolol, metoprolol, atenolol, carvedilol, propranolol, nebivolol
birth control, contraceptive, contraception, verhutung: ethinyl, levonorgestrel, desogestrel, etonogestrel, iud
inhaler, puffer, inhalator: inhalation, inhalant, salbutamol, albuterol, tiotropium
sugar, blood sugar, glucose, zucker, blutzucker, glukose: hba1c, a1c, diabetes
hba1c, a1c, glycated, langzeitzucker
cholesterol, cholesterin, blood fat, blutfett: ldl, hdl, -lipid, triglycerid, -vastatin
blood count, cbc, fbc, blutbild: hemoglobin, haemoglobin, hamoglobin, hgb, wbc, platelet
hemoglobin, haemoglobin, hamoglobin, hgb, hb
white blood cell, white cell, leukocyte, leucocyte, leukozyten, wbc
red blood cell, erythrocyte, erythrozyten, rbc
platelet, thrombozyten, plt
blood type, blood group, blutgruppe, abo
potassium, kalium
sodium, natrium
iron, eisen: ferritin, ferrous, transferrin
anemia, anaemia, anamie, blutarmut
kidney, renal, niere: creatinin, kreatinin, egfr, gfr, ckd, -nephritis, nephropath
liver, hepatic, leber: hepatitis, bilirubin, alt, ast, ggt, aminotransferase
thyroid, schilddruse: tsh, thyrotropin, -thyroxin, -thyreose
heart attack, myocardial infarction, herzinfarkt, myokardinfarkt: stemi, nstemi, acute coronary
heart failure, cardiac failure, herzschwache, herzinsuffizienz, chf
irregular heartbeat, arrhythmia, herzrhythmusstorung: fibrillation, vorhofflimmern
afib, atrial fibrillation, vorhofflimmern
stroke, cerebrovascular accident, schlaganfall, apoplex, cva: cerebral infarction, hirninfarkt
high blood pressure, hypertension, hypertensive, bluthochdruck, hypertonie
blood pressure, bp, blutdruck: systolic, diastolic, systolisch, diastolisch, hypertension, hypertonie
pulse, heart rate, puls, herzfrequenz
blood clot, clot, thrombosis, thrombose, blutgerinnsel: embolism, -embolie, dvt
cancer, krebs, malignant: -carcinoma, -karzinom, neoplasm, tumor, tumour, lymphom, melanom, leukemia, leukaemia, leukamie
broken, fracture, knochenbruch, fraktur
heartburn, reflux, gerd, gord, sodbrennen
hay fever, hayfever, allergic rhinitis, heuschnupfen: pollen
uti, urinary tract infection, bladder infection, cystitis, harnwegsinfekt, blasenentzundung
copd, chronic obstructive: emphysem
x-ray, xray, x ray, radiograph, rontgen, xr
ct, ct scan, cat scan, computed tomography, computertomographie
mri, mri scan, magnetic resonance, mrt, kernspin
ultrasound, sonography, ultraschall, sonographie: echocardiogra
ecg, ekg, electrocardiogram
weight, gewicht
smoking, smoker, tobacco, rauchen, raucher
`;

/** What each term also finds. @type {Map<string, string[]>} */
export const SYNONYMS = new Map();
for (const line of TABLE.trim().split("\n")) {
  const [same, narrower = []] = line.split(": ").map((terms) => terms.split(", "));
  for (const term of same) SYNONYMS.set(term, [...(SYNONYMS.get(term) ?? []), ...same, ...narrower]);
}

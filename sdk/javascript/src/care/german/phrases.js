// German sentences and their parts.

/** By the phrase in the code. */
export const PHRASES = {
  "{0} is too large to include.": "{0} ist zu groß und hier nicht enthalten.",
  "{0} does not open ({1}).": "{0} konnte nicht geöffnet werden.",
  "{0} is permanently lost. Ask its author for a new copy.":
    "{0} ist dauerhaft verloren. Bitten Sie die Person, die es erstellt hat, um eine neue Kopie.",
  "{0} is not FHIR. Open it to read it.":
    "{0} kann nicht automatisch ausgewertet werden. Öffnen Sie es, um es zu lesen.",
  "{0} is only one page of a longer list.": "{0} enthält nur einen Teil einer längeren Liste.",
  "{0} replaces a version from {1}, which is not included.":
    "{0} ersetzt eine Fassung von {1}, die hier nicht enthalten ist.",
  "{0} has a resource that cannot be read.": "{0} enthält einen Eintrag, der nicht lesbar ist.",
  "{0} refers to a drug or an ingredient that is not in the chart.":
    "{0} verweist auf ein Medikament oder einen Inhaltsstoff, zu dem die Angaben fehlen.",
  "{0} has a report or panel with results that are not in the chart.":
    "{0} enthält einen Befund, dessen Einzelwerte ganz oder teilweise fehlen.",
  "{0} has a document whose content is not in the chart.": "{0} verweist auf einen Anhang, dessen Inhalt fehlt.",
  "{0} has a document that gives {1} only as text. Read it among the notes.":
    "{0} nennt {1} nur als Text. Sie finden ihn bei den Berichten.",
  "A record from {0}": "Ein Dokument von {0}",
  "The record “{0}” from {1}": "Das Dokument „{0}“ von {1}",
  "From {0}: {1}": "Die Daten von {0} sind möglicherweise unvollständig: {1}",
  "an error without a description": "Es wurde kein Grund angegeben.",
  "Affected: {0}.": "Betroffen: {0}.",
  "the patient": "der Patientin oder dem Patienten",
  "the patient's representative": "einer vertretenden Person",
  "at {0}": "bei {0}",
  "according to {0}": "laut {0}",
  "on {0}": "am {0}",
  " and ": " und ",
  " or ": " oder ",
  " per ": " pro ",
  ", and ": " und ",
  "(entry dated {0})": "(Eintrag vom {0})",
  "(entry dated {0}, end date {1})": "(Eintrag vom {0}, Enddatum {1})",
  "may have been corrected to {0}": "möglicherweise korrigiert auf {0}",
  "{0} has entries with another record number. Check whose they are.":
    "{0} enthält Einträge mit einer anderen Patientennummer. Prüfen Sie, zu wem sie gehören.",
  "The patient's registrations differ in name or birth order. Check that all records are of one person.":
    "Die Stammdaten unterscheiden sich im Namen oder in der Geburtsreihenfolge. Prüfen Sie, ob alle Einträge zu derselben Person gehören.",
  "The drug is named in a flag, a problem or the text of an allergy. Read it before ordering.":
    "Das Medikament wird in einem Warnhinweis, einer Diagnose oder im Text einer Allergie genannt. Lesen Sie das vor der Verordnung.",
  "The drug or a related one was stopped or paused. Read the reason before ordering. {0}":
    "Das Medikament oder ein verwandtes wurde abgesetzt oder pausiert. Lesen Sie den Grund vor der Verordnung. {0}",
  "The order is named in a flag. Read it before ordering.":
    "Die Anforderung wird in einem Warnhinweis genannt. Lesen Sie ihn vorher.",
  ", but ": ", aber ",
  "not in this chart": "nicht in dieser Akte",
  "[see source data]": "[siehe Quelldaten]",
  "(inactive)": "(Hilfsstoff)",
  attachment: "Anhang",
  "a sampled waveform": "eine aufgezeichnete Messkurve",
  "struck out": "durchgestrichen",
  hidden: "ausgeblendet",
  image: "Bild",
  "code {0}": "Code {0}",
  "Unnamed {0}": "{0} ohne Bezeichnung",
  "Advance directive, {0}": "Patientenverfügung, {0}",
  "{0} to {1}": "{0} bis {1}",
  "from {0}": "ab {0}",
  "until {0}": "bis {0}",
  "at least {0}": "mindestens {0}",
  "up to {0}": "bis zu {0}",
  "range {0}": "Referenzbereich {0}",
  "as needed": "bei Bedarf",
  "as needed for {0}": "bei Bedarf wegen {0}",
  "{0} (coded: {1})": "{0} (erfasst als {1})",
  "step {0}": "Schritt {0}",
  "dose {0} (no unit given)": "Dosis {0} (ohne Angabe der Einheit)",
  "at a rate of {0}": "mit einer Rate von {0}",
  "{0} (calculated)": "{0} (berechnet)",
  "for {0} {1}": "für {0} {1}",
  once: "einmal",
  twice: "zweimal",
  "{0} times": "{0} Mal",
  "every {0} {1}": "alle {0} {1}",
  "The patient {0}.": "Die Person ist {0}.",
  "Somebody who may be the patient {0}.": "Jemand, der diese Person sein könnte, ist {0}.",
  "died on {0} according to {1}": "laut {1} am {0} verstorben",
  "has died according to {0}": "laut {0} verstorben",
  "The death is not recorded at {0}.": "Bei {0} ist der Tod nicht vermerkt.",
  gender: "Geschlecht",
  "date of birth": "Geburtsdatum",
  "The patient's {0} is {1}. Check that all records are of one person.":
    "Das {0} ist {1}. Prüfen Sie, ob alle Dokumente zur selben Person gehören.",
  "{0}: {1} {2}": "{0}: {1} ({2})",
  listed: "aufgeführt",
  "criticality {0}": "Risiko einer schweren Reaktion: {0}",
  "further entries: {0}": "weitere Einträge: {0}",
  "{0} has a document that was not read. Open it to read it.":
    "{0} enthält einen Anhang, der nicht ausgewertet wurde. Öffnen Sie ihn, um ihn zu lesen.",
  "{0} has a file that was not read. Open it to read it.":
    "{0} enthält eine Datei, die nicht ausgewertet wurde. Öffnen Sie sie, um sie zu lesen.",
  "{0} has an allergy in a format older than FHIR R4. Read its details.":
    "{0} enthält eine Allergie in einem älteren Format als FHIR R4. Lesen Sie ihre Details.",
  "The drug is said to be free of something that the patient must not have. Check its ingredients. {0}":
    "Das Arzneimittel soll frei von einem Stoff sein, der nicht gegeben werden darf. Prüfen Sie die Inhaltsstoffe. {0}",
  "its document or report was entered in error": "das zugehörige Dokument wurde irrtümlich erfasst",
  "its document has been replaced": "das zugehörige Dokument wurde ersetzt",
  "a document that lists it was replaced or withdrawn":
    "ein Dokument, das dies aufführt, wurde ersetzt oder zurückgezogen",
  "its document is preliminary": "das zugehörige Dokument ist vorläufig",
  "marked in a list as {0}": "in einer Liste gekennzeichnet als {0}",
  "removed from a list": "aus einer Liste entfernt",
  "prescribed in hospital or at discharge on {0}": "im Krankenhaus oder bei der Entlassung am {0} verordnet",
  "from a hospital stay that ended on {0}": "aus einem Krankenhausaufenthalt, der am {0} endete",
  "from a hospital stay": "aus einem Krankenhausaufenthalt",
  "from a visit on {0}": "aus einem Besuch am {0}",
  "allergy or intolerance ({0})": "Allergie oder Unverträglichkeit – {0}",
  "{0} is taken, and {1} noted: {2}": "{0} wird angewendet, aber von {1} wurde vermerkt: {2}",
  "{0} is ordered, and {1} noted: {2}": "Gegen die Verordnung von {0} spricht ein Eintrag von {1}: {2}",
  "{0} was done on {1} {2}": "{0} wurde bereits am {1} {2} durchgeführt",
  "The order has no code, so it was not compared with recent tests.":
    "Die Anforderung hat keinen Code und wurde daher nicht mit den letzten Untersuchungen abgeglichen.",
  "The drug matches an allergy that is marked inactive or resolved. Check that it no longer applies.":
    "Das Medikament passt zu einer Allergie, die als inaktiv oder abgeklungen vermerkt ist. Prüfen Sie, ob sie wirklich nicht mehr besteht.",
  "The order has no drug name, so only its code was compared.":
    "Die Verordnung nennt keinen Medikamentennamen. Daher wurde nur der Code abgeglichen.",
  "An ingredient of the drug is unknown.": "Ein Inhaltsstoff des Medikaments ist unbekannt.",
  "{0} of the allergies name no substance, so only their codes were compared.":
    "Bei {0} der Allergien ist kein Auslöser genannt. Die Prüfung kann daher etwas übersehen haben.",
  "The hospital's system refused access to some data.":
    "Das System der Einrichtung hat den Zugriff auf einige Daten verweigert.",
  "Some data could not be read.": "Einige Daten konnten nicht gelesen werden.",
  "The hospital's system left out some data.": "Das System der Einrichtung hat einige Daten ausgelassen.",
  "Some data could not be matched to a patient.": "Einige Daten ließen sich keiner Person eindeutig zuordnen.",
  "The patient has a second registration there, whose data is not included.":
    "Es gibt dort eine zweite Akte, deren Daten hier nicht enthalten sind.",
  "Some entries shown here may have been deleted there.":
    "Einige hier angezeigte Einträge wurden dort möglicherweise gelöscht.",
  "Some attachments could not be fetched.": "Einige Anhänge konnten nicht abgerufen werden.",
  "Some data could not be updated.": "Einige Daten konnten nicht aktualisiert werden.",
  "The chart is still being copied, so entries may be missing.":
    "Die Akte wird noch übertragen, daher können Einträge fehlen.",
  "Some data is not listed as entries. Read its documents and messages among the notes.":
    "Einige Daten sind nicht als Einträge aufgeführt. Lesen Sie die Dokumente und Nachrichten unter den Berichten.",
  "Some data was deleted, moved or joined there, and that change is not shown. Entries may be missing, or may be somebody else's.":
    "Dort wurden Daten gelöscht, verschoben oder zusammengeführt, was hier nicht übernommen wurde. Einträge können fehlen oder zu einer anderen Person gehören.",
  "A field was sent twice, and only its last value is shown.":
    "Eine Angabe wurde doppelt übermittelt. Nur der letzte Wert wird angezeigt.",
  "The source has different entries with one id. One of them may be outdated.":
    "Die Quelle führt verschiedene Einträge unter einer Kennung. Einer davon kann veraltet sein.",
  "Some entries have another version there, which may be newer.":
    "Zu einigen Einträgen gibt es dort eine andere Fassung, die neuer sein kann.",
  "The hospital's system no longer has the patient. Its entries are shown as they were last read.":
    "Das System der Einrichtung führt die Person nicht mehr. Die Einträge zeigen den zuletzt gelesenen Stand.",
  "All entries were withdrawn. They were deleted there, or may have been somebody else's.":
    "Alle Einträge wurden zurückgezogen. Sie wurden dort gelöscht oder gehörten möglicherweise zu einer anderen Person.",
  "{0} was read up to {1} {2} UTC.": "{0} wurde bis {1} {2} UTC gelesen.",
  "{0} has not been read since {1}. Later changes are missing.":
    "{0} wurde seit dem {1} nicht mehr gelesen. Spätere Änderungen fehlen.",
  "New or changed records are withheld until the patient has checked them. They may include allergies, medication and results. Ask the patient, or use emergency access.":
    "Neue oder geänderte Dokumente werden zurückgehalten, bis die Person sie geprüft hat. Sie können Allergien, Medikamente und Befunde enthalten. Fragen Sie die Person, oder nutzen Sie den Notfallzugriff.",
  "{0}. A later value is in a unit that cannot be compared.":
    "{0}. Ein späterer Wert hat eine Einheit, die sich nicht vergleichen lässt.",
  "{0} no longer updates this chart. Changes after {1} may be missing.":
    "{0} aktualisiert diese Akte nicht mehr. Änderungen nach dem {1} können fehlen.",
  "{0} last stored a record on {1}.": "{0} hat zuletzt am {1} ein Dokument abgelegt.",
  "It has merged several registrations of the patient.": "Dort wurden mehrere Akten der Person zusammengeführt.",
  "The patient has different record numbers of one issuer {0}. Check that all records are of one person.":
    "Die Person hat {0} verschiedene Nummern desselben Ausstellers. Prüfen Sie, ob alle Dokumente zur selben Person gehören.",
  "{0} has entries that name another patient. They are listed apart.":
    "{0} enthält Einträge zu einer anderen Person. Sie sind gesondert aufgeführt.",
  "{0} has a document that lists {1} which are not in the chart.": "{0} nennt {1}, zu denen die Einträge fehlen.",
  "{0} (about {1})": "{0} (betrifft: {1})",
  "another person": "eine andere Person",
  "{0} (flag not understood)": "{0} (unbekannte Kennzeichnung)",
  "belongs to {0}": "gehört zu {0}",
  "replaces {0}": "ersetzt {0}",
  "replaced by {0}": "ersetzt durch {0}",
  "replaced by a later version": "durch eine spätere Fassung ersetzt",
  "but {0}": "aber {0}",
  "under the name {0}": "unter dem Namen {0}",
  "the course runs until {0}": "die Einnahme läuft bis {0}",
  "the course ended on {0}": "die Einnahme endete am {0}",
  "{0} is ordered, and is already listed {1}: {2}": "{0} ist {1} bereits aufgeführt: {2}",
  "The drug was not recognised, so only its wording and codes were compared. Check its ingredients.":
    "Das Medikament wurde nicht erkannt. Daher wurden nur Wortlaut und Codes abgeglichen. Prüfen Sie die Wirkstoffe.",
  "{0} of the allergies were not recognised, so only their wording and codes were compared.":
    "{0} der Allergien wurden nicht erkannt. Daher wurden nur Wortlaut und Codes abgeglichen.",
};

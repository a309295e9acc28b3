<?xml version="1.0" encoding="UTF-8"?>
<ClinicalDocument xmlns="urn:hl7-org:v3" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
<id root="2.999.1" extension="2"/><code code="34133-9"/><title>Summary</title><effectiveTime value="202603010800+0100"/>
<setId root="2.999.5"/><versionNumber value="2"/>
<recordTarget><patientRole><id root="2.999.2" extension="4711"/><patient><name><given>Pat</given><family>Example</family></name>
<birthTime value="19600504"/></patient></patientRole></recordTarget>
<relatedDocument typeCode="RPLC"><parentDocument><id root="2.999.1" extension="1"/></parentDocument></relatedDocument>
<component><structuredBody>
<component><section><code code="48765-2"/><title>Allergies</title><text><list><item ID="a">Penicillin &amp; its kin</item></list></text>
<entry><act><statusCode code="active"/><entryRelationship typeCode="SUBJ"><observation negationInd="false"><value code="416098002"/>
<participant typeCode="CSM"><participantRole><playingEntity><code nullFlavor="OTH"><originalText><reference value="#a"/></originalText></code></playingEntity></participantRole></participant>
<entryRelationship typeCode="MFST"><observation><value code="247472004" displayName="Hives"/></observation></entryRelationship>
</observation></entryRelationship></act></entry></section></component>
<component><section><code code="10160-0"/><title>Medications</title><text><table><tbody><tr><td colspan="2">Levothyroxine 50 &#181;g</td></tr></tbody></table></text>
<entry><substanceAdministration moodCode="EVN"><statusCode code="active"/><effectiveTime><low value="2025"/><high nullFlavor="UNK"/></effectiveTime>
<effectiveTime xsi:type="PIVL_TS" institutionSpecified="true"><period value="24" unit="h"/></effectiveTime><doseQuantity value="50" unit="ug"/>
<consumable><manufacturedProduct><manufacturedMaterial><code code="10582" codeSystem="2.16.840.1.113883.6.88" displayName="Levothyroxine"/></manufacturedMaterial></manufacturedProduct></consumable>
</substanceAdministration></entry></section></component>
<component><section><code code="11450-4"/><title>Problems</title><text><paragraph>No diabetes<content revised="delete"> yet</content></paragraph></text>
<entry><act><statusCode code="active"/><entryRelationship typeCode="SUBJ"><observation negationInd="true"><value code="73211009" displayName="Diabetes"/></observation></entryRelationship></act></entry></section></component>
<component><section><code code="30954-2"/><title>Results</title><text>Troponin below 5 ng/L</text>
<entry><organizer><code displayName="Panel"/><statusCode code="completed"/><component><observation><id root="2.999.4"/><code displayName="Troponin"/><statusCode code="completed"/>
<effectiveTime value="20260228"/><value xsi:type="IVL_PQ"><high value="5" unit="ng/L" inclusive="false"/></value><interpretationCode code="N"/>
<referenceRange><observationRange><value><high value="14" unit="ng/L"/></value></observationRange></referenceRange></observation></component></organizer></entry></section></component>
</structuredBody></component></ClinicalDocument>

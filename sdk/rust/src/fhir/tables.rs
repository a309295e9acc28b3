// @generated from sdk/rust/definitions/fhir-tables.json. Do not edit: run `make reference`.

//! Tables that the JavaScript chart model has too.

/// Elements of the type Attachment, besides choices such as `valueAttachment` and a Media's `content`.
pub(crate) const ATTACHMENT_ELEMENTS: [&str; 3] = ["attachment", "presentedForm", "photo"];
/// A document declares its character set within this many bytes.
pub(crate) const HEAD_BYTES: usize = 1024;
/// Groups that hold no text of the document.
pub(crate) const RTF_SKIPPED: [&str; 7] = ["fonttbl", "colortbl", "stylesheet", "info", "pict", "listtable", "deleted"];
/// Deeper groups share the settings of the deepest one.
pub(crate) const RTF_DEPTH_MAX: usize = 1000;
/// HL7's types of identifiers that a person keeps for life. Passports and insurance cards get new numbers.
pub(crate) const LASTING_TYPES: [&str; 6] = ["MR", "PI", "PT", "NI", "SS", "NH"];
/// An account's id changes when a duplicate account is linked to it.
pub(crate) const ACCOUNT_SYSTEM: &str = "urn:carecord:id";
/// Elements that do not separate words. `content` and `linkHtml` belong to CDA.
pub(crate) const INLINE: &str = "a abbr b big cite code content em font i linkhtml mark small span strong sub tt u wbr";
/// Elements whose content is code, which ends only at their end tag.
pub(crate) const CODE_ELEMENTS: [&str; 2] = ["script", "style"];
/// Attributes that hold text for readers. `value` is read only in XML, where FHIR and CDA keep their values in it.
pub(crate) const READ_ATTRIBUTES: [&str; 3] = ["alt", "displayName", "value"];
/// The names of U+00A0 to U+00FF, in order.
pub(crate) const LATIN_1: &str = "nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave uacute ucirc uuml yacute thorn yuml";
/// Each word is a name followed by its character.
pub(crate) const ENTITIES: &str = "amp& lt< gt> quot\" apos' AlphaΑ BetaΒ ChiΧ DeltaΔ EpsilonΕ EtaΗ GammaΓ IotaΙ KappaΚ LambdaΛ MuΜ NuΝ OEligŒ OmegaΩ OmicronΟ PhiΦ PiΠ Prime″ PsiΨ RhoΡ ScaronŠ SigmaΣ TauΤ ThetaΘ UpsilonΥ XiΞ YumlŸ ZetaΖ alphaα asymp≈ bdquo„ betaβ bull• chiχ circˆ dagger† darr↓ deltaδ emsp  ensp  epsilonε etaη euro€ fnofƒ gammaγ ge≥ harr↔ hellip… infin∞ iotaι kappaκ lambdaλ larr← ldquo“ le≤ lsquo‘ mdash— minus− muμ ndash– ne≠ nuν oeligœ omegaω omicronο permil‰ phiφ piπ prime′ psiψ radic√ rarr→ rdquo” rhoρ rsquo’ sbquo‚ scaronš sigmaσ sigmafς sim∼ tauτ thetaθ thinsp  tilde˜ trade™ uarr↑ upsilonυ xiξ zetaζ";
/// Most resources of one file.
pub(crate) const RESOURCES_MAX: usize = 1000000;
/// How deep bundles may lie in bundles: the answer to a batch of searches is two deep.
pub(crate) const BUNDLES_DEEP_MAX: usize = 4;

//! Character references: numeric ones, and the named ones of HTML 4 that occur in letters.

/// The names of U+00A0 to U+00FF, in order.
const LATIN_1: &str = "\
    nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn \
    sup2 sup3 acute micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave \
    Aacute Acirc Atilde Auml Aring AElig Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml \
    ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute Ucirc Uuml Yacute THORN \
    szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc euml igrave iacute \
    icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave uacute ucirc uuml \
    yacute thorn yuml";
/// Each word is a name followed by its character.
const OTHERS: &str = "amp& lt< gt> quot\" apos' \
    AlphaΑ BetaΒ ChiΧ DeltaΔ EpsilonΕ EtaΗ GammaΓ IotaΙ KappaΚ LambdaΛ MuΜ NuΝ OEligŒ OmegaΩ \
    OmicronΟ PhiΦ PiΠ Prime″ PsiΨ RhoΡ ScaronŠ SigmaΣ TauΤ ThetaΘ UpsilonΥ XiΞ YumlŸ ZetaΖ alphaα \
    asymp≈ bdquo„ betaβ bull• chiχ circˆ dagger† darr↓ deltaδ emsp\u{a0} ensp\u{a0} epsilonε etaη \
    euro€ fnofƒ gammaγ ge≥ harr↔ hellip… infin∞ iotaι kappaκ lambdaλ larr← ldquo“ le≤ lsquo‘ mdash— \
    minus− muμ ndash– ne≠ nuν oeligœ omegaω omicronο permil‰ phiφ piπ prime′ psiψ radic√ rarr→ \
    rdquo” rhoρ rsquo’ sbquo‚ scaronš sigmaσ sigmafς sim∼ tauτ thetaθ thinsp\u{a0} tilde˜ trade™ \
    uarr↑ upsilonυ xiξ zetaζ";
const NAME_BYTES_MAX: usize = 10;

/// The text with its references replaced. An unknown reference stays as it is, and a soft hyphen is dropped.
pub(super) fn decoded(text: &str) -> String {
    let mut parts = text.split('&');
    let mut decoded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let known = part.split_once(';').and_then(|(name, rest)| Some((character(name)?, rest)));
        let (first, rest) = known.unwrap_or(('&', part));
        decoded.push(first);
        decoded.push_str(rest);
    }
    decoded.replace('\u{ad}', "")
}

fn character(name: &str) -> Option<char> {
    if name.len() > NAME_BYTES_MAX {
        return None;
    }
    if let Some(number) = name.strip_prefix('#') {
        let (digits, radix) = number.strip_prefix(['x', 'X']).map_or((number, 10), |it| (it, 16));
        let number = u32::from_str_radix(digits, radix).ok()?;
        return match u8::try_from(number) {
            // HTML reads these as Windows-1252, in which 150 is a dash.
            Ok(byte @ 0x80..=0x9f) => encoding_rs::WINDOWS_1252.decode(&[byte]).0.chars().next(),
            _ => char::from_u32(number),
        };
    }
    let other = OTHERS.split(' ').find_map(|word| word.strip_prefix(name)?.parse().ok());
    other.or_else(|| LATIN_1.split(' ').zip('\u{a0}'..).find(|(it, _)| *it == name).map(|it| it.1))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_windows_dash_stays_between_two_numbers() {
        assert_eq!(super::decoded("1&#150;2 tablets of 5 &#181;g"), "1–2 tablets of 5 \u{b5}g");
    }
}

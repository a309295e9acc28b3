//! How well a judge can do by luck.

/// The probability with which a run may fail although the judge knows nothing.
const FALSE_ALARM_MAX: f64 = 1e-4;

/// The highest score that counts as luck, if each of `questions` is about one fair coin for each of `patients`.
///
/// Whatever a judge without information guesses, each score is binomial. The questions share the probability equally.
pub(super) fn right_max(patients: usize, questions: usize) -> usize {
    let (mut exactly, mut at_least) = (0.5_f64.powf(patients as f64), 0.0);
    for right in (1..=patients).rev() {
        at_least += exactly;
        if at_least * questions as f64 > FALSE_ALARM_MAX {
            return right;
        }
        exactly *= right as f64 / (patients - right + 1) as f64;
    }
    0
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_bound_is_that_of_the_binomial_distribution() {
        assert_eq!([20, 96].map(|patients| super::right_max(patients, 3)), [18, 67]);
    }
}

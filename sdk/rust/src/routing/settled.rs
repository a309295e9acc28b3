//! Repeats a list over several channels while moves of patients change it.

use std::time::Duration;

use carecord_proto::hash::sha256;
use tokio::time::{sleep, timeout};

use crate::Error;

/// How often a list is read at most.
const PASSES_MAX: usize = 5;
/// The pause before a peer that is behind is asked again.
const LAG_PAUSE: Duration = Duration::from_millis(400);
/// How long a home channel may take to name its last move.
const TOKEN_WAIT: Duration = Duration::from_secs(2);

/// Each channel's part of a list.
type Answers<T> = Vec<Result<Vec<T>, Error>>;

/// The first pass during which no move ended, or whose parts are as long as those of the pass before.
pub(super) async fn settled<T, M, P>(
    last_move: impl Fn() -> M,
    pass: impl Fn(String) -> P,
) -> Result<Answers<T>, Error>
where
    M: Future<Output = Result<String, Error>>,
    P: Future<Output = Answers<T>>,
{
    let (mut before, mut earlier) = (last_move().await?, Vec::new());
    for _ in 0..PASSES_MAX {
        let answers = pass(before.clone()).await;
        let lengths = Vec::from_iter(answers.iter().map(|it| it.as_ref().ok().map(Vec::len)));
        let after = last_move().await?;
        if after == before || lengths == earlier {
            return Ok(answers);
        }
        (before, earlier) = (after, lengths);
    }
    Err(being_moved())
}

/// Waits until a home channel's peer has committed the move `last`. Until then it lists a patient who has left, or omits a new one.
pub(super) async fn caught_up<M, H>(
    last: String,
    on_main: impl Fn() -> M,
    at_home: impl Fn() -> H,
) -> Result<(), Error>
where
    M: Future<Output = Result<String, Error>>,
    H: Future<Output = Result<String, Error>>,
{
    let has_no_moves = last == hex::encode(sha256(&[]));
    if has_no_moves {
        return Ok(());
    }
    let mut recent = vec![last];
    for _ in 0..PASSES_MAX {
        // The list itself reports an outage, and a peer of an earlier release refuses the question.
        let Ok(Ok(theirs)) = timeout(TOKEN_WAIT, at_home()).await else { return Ok(()) };
        if !recent.contains(&theirs) {
            recent.push(on_main().await?);
        }
        if recent.contains(&theirs) {
            return Ok(());
        }
        sleep(LAG_PAUSE).await;
    }
    Err(being_moved())
}

fn being_moved() -> Error {
    Error::gateway("evaluate", tonic::Status::unavailable("patients of this list are being moved"))
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::future::ready;

    use super::*;

    /// The lengths of the accepted pass, given a token for each question and two lengths for each pass.
    async fn accepted(tokens: &str, passes: &[[usize; 2]]) -> Option<Vec<usize>> {
        let (tokens, passes) = (RefCell::new(tokens.chars()), RefCell::new(passes.iter()));
        let last_move = || ready(Ok(tokens.borrow_mut().next().unwrap().to_string()));
        let pass = |_| ready(passes.borrow_mut().next().unwrap().map(|it| Ok(vec![(); it])).into());
        let answers = settled(last_move, pass).await.ok()?;
        Some(answers.into_iter().map(|it| it.unwrap().len()).collect())
    }

    #[tokio::test]
    async fn a_home_channel_is_listed_only_once_it_knows_the_last_move() {
        for (tokens, is_listed) in [("b", true), ("c", true), ("ab", true), ("aaaaa", false)] {
            let left = RefCell::new(tokens.chars());
            let at_home = || ready(Ok(left.borrow_mut().next().unwrap().to_string()));
            let waited = caught_up("b".into(), || ready(Ok("c".into())), at_home).await;
            assert_eq!((waited.is_ok(), left.borrow().as_str()), (is_listed, ""), "{tokens}");
        }
    }

    #[tokio::test]
    async fn a_patient_who_moves_between_two_requests_is_listed_once() {
        assert_eq!(accepted("aa", &[[1, 0]]).await, Some(vec![1, 0]));
        assert_eq!(accepted("abb", &[[0, 0], [0, 1]]).await, Some(vec![0, 1]));
        assert_eq!(accepted("abb", &[[1, 1], [0, 1]]).await, Some(vec![0, 1]));
    }

    #[tokio::test]
    async fn only_moves_that_keep_changing_the_list_fail_it() {
        assert_eq!(accepted("abc", &[[1, 0], [1, 0]]).await, Some(vec![1, 0]));
        assert_eq!(accepted("abcdef", &[[4, 0], [3, 1], [2, 2], [1, 3], [0, 4]]).await, None);
    }
}

//! Answers that GitHub has marked with a tag. If it answers that one has not changed, the request does not count for the limit of an hour:
//! <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api>. A tag holds only for the token that got it,
//! so this helps with a busy pull request, and not with one that is read once an hour.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use crate::http::{Answer, Request};

/// The size of one generation of the cache.
const MAX_GENERATION_BYTES: usize = 16 * 1024 * 1024;
const MAX_BODY_BYTES: usize = 256 * 1024;
/// An estimate for the headers and the path of a response.
const OVERHEAD_BYTES: usize = 4 * 1024;

/// The responses for all repositories of an App, by path. Those that a whole generation has not used are dropped.
#[derive(Debug, Default)]
pub(super) struct KnownAnswers(Mutex<Generations>);

#[derive(Debug, Default)]
struct Generations {
    current: HashMap<String, Answer>,
    current_bytes: usize,
    previous: HashMap<String, Answer>,
}

impl Generations {
    fn insert(&mut self, path: &str, answer: Answer) {
        if self.current_bytes > MAX_GENERATION_BYTES {
            *self = Self { previous: std::mem::take(&mut self.current), ..Self::default() };
        }
        self.current_bytes += answer.body.len() + OVERHEAD_BYTES;
        self.previous.remove(path);
        self.current.insert(path.to_owned(), answer);
    }
}

impl KnownAnswers {
    pub(super) fn find(&self, request: &Request) -> Option<Answer> {
        let path = request.read_path()?;
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(answer) = known.previous.remove(path) {
            known.insert(path, answer);
        }
        known.current.get(path).cloned()
    }

    pub(super) fn keep(&self, request: &Request, answer: &Answer) {
        let Some(path) = request.read_path() else { return };
        if answer.status == 200 && answer.has_tag() && answer.body.len() <= MAX_BODY_BYTES {
            self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(path, answer.clone());
        }
    }
}

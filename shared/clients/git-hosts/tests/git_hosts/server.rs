//! A forge with prepared answers.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex};

use plangate_test_support::{Reply, Request};
use serde_json::Value;

/// A request such as `GET /path?query`, and the reply to it.
pub(crate) struct Answer(String, Reply);

pub(crate) fn answer(request: &str, status: u16, body: Value) -> Answer {
    bytes(request, status, body.to_string().as_bytes())
}

pub(crate) fn bytes(request: &str, status: u16, body: &[u8]) -> Answer {
    Answer(request.to_owned(), Reply::new(status, body))
}

impl Answer {
    pub(crate) fn with(self, header: &'static str, value: impl ToString) -> Self {
        Self(self.0, self.1.with(header, value))
    }
}

type Replies = Arc<Mutex<HashMap<String, VecDeque<Reply>>>>;

pub(crate) struct Server {
    pub(crate) address: String,
    http: plangate_test_support::Server,
    replies: Replies,
}

impl Server {
    /// Several answers to the same request are given one after the other, and the last one again and again.
    pub(crate) fn start(answers: Vec<Answer>) -> Self {
        let replies = Replies::default();
        let shared = replies.clone();
        let reply = move |request: &Request, _: &str| match shared.lock().unwrap().get_mut(&request.line()) {
            None => Reply::new(500, format!("the test has no answer to `{}`", request.line())),
            Some(replies) if replies.len() > 1 => replies.pop_front().unwrap(),
            Some(replies) => replies[0].clone(),
        };
        let http = plangate_test_support::Server::answering(reply);
        let server = Self { address: http.address(), http, replies };
        server.add(answers);
        server
    }

    pub(crate) fn add(&self, answers: Vec<Answer>) {
        for Answer(request, reply) in answers {
            self.replies.lock().unwrap().entry(request).or_default().push_back(reply);
        }
    }

    /// The requests since the last call.
    pub(crate) fn asked(&self) -> Vec<Request> {
        self.http.take_seen()
    }

    /// Their first lines.
    pub(crate) fn lines(&self) -> Vec<String> {
        self.asked().iter().map(Request::line).collect()
    }
}

//! Reads the title of a change from the message of its commit. The merge commits of GitHub, GitLab and Bitbucket have the title of the
//! request below their subject, which only names branches.

use plangate_base::purpose::{Message, PullRequest, RepositoryName};

/// How the subjects of merge commits begin.
const MERGES: [&str; 3] = ["Merge pull request #", "Merge branch '", "Merged in "];
/// How the line begins in which GitLab names the request.
const GITLAB: &str = "See merge request ";

/// The title of a change, and the request that brought it into its branch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CommitMessage {
    pub(crate) title: Option<Message>,
    pub(crate) pull_request: Option<PullRequest>,
}

impl CommitMessage {
    /// Reads the message of a commit in `repository`.
    pub(crate) fn read(text: &str, repository: Option<&RepositoryName>) -> Self {
        let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
        let subject = lines.first().copied().unwrap_or_default();
        let is_merge = MERGES.iter().any(|beginning| subject.starts_with(beginning));
        let title = lines.get(1).filter(|line| is_merge && !line.starts_with(GITLAB)).copied().unwrap_or(subject);
        let pull_request = repository.and_then(|repository| {
            let repository = repository.as_str();
            let address = match lines.iter().find_map(|line| line.strip_prefix(GITLAB)?.split_once('!')) {
                // The project can be another one: that of a fork.
                Some((project, number)) => {
                    format!("https://{}/{project}/-/merge_requests/{number}", repository.split('/').next()?)
                }
                None if repository.starts_with("github.") => format!("https://{repository}/pull/{}", number(subject)?),
                None => return None,
            };
            address.parse().ok()
        });
        Self { title: Message::shortened(title), pull_request }
    }
}

/// The number of a pull request in a subject of GitHub: `Merge pull request #42 from acme/shop` or `Open port 443 (#42)`.
fn number(subject: &str) -> Option<&str> {
    match subject.strip_prefix("Merge pull request #") {
        Some(rest) => rest.split(' ').next(),
        None => subject.strip_suffix(')')?.rsplit_once("(#").map(|(_, number)| number),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_merge_has_the_title_of_its_request() {
        let github = "https://github.com/acme/infra/pull/42";
        let gitlab = "https://gitlab.com/acme/infra/-/merge_requests/42";
        for (text, repository, title, request) in [
            ("Open port 443\n\nThe shop needs it.", "github.com/acme/infra", "Open port 443", None),
            (
                "Merge pull request #42 from acme/shop\r\n\r\nOpen port 443\r\n",
                "github.com/acme/infra",
                "Open port 443",
                Some(github),
            ),
            ("Open port 443 (#42)\n\n* Work in progress", "github.com/acme/infra", "Open port 443 (#42)", Some(github)),
            (
                "Merge branch 'shop' into 'main'\n\nOpen port 443\n\nSee merge request acme/infra!42",
                "gitlab.com/me/infra",
                "Open port 443",
                Some(gitlab),
            ),
            (
                "Merge branch 'shop' into 'main'\n\nSee merge request acme/infra!42",
                "gitlab.com/acme/infra",
                "Merge branch 'shop' into 'main'",
                Some(gitlab),
            ),
            ("Merged in shop (pull request #42)\n\nOpen port 443\n", "bitbucket.org/acme/infra", "Open port 443", None),
            ("Merge branch 'shop'", "github.com/acme/infra", "Merge branch 'shop'", None),
            ("Close port 80 (#x)", "github.com/acme/infra", "Close port 80 (#x)", None),
        ] {
            let read = CommitMessage::read(text, repository.parse().ok().as_ref());
            assert_eq!(read.title.unwrap().as_str(), title);
            assert_eq!(read.pull_request.as_ref().map(PullRequest::as_str), request, "{text}");
        }
        assert_eq!(CommitMessage::read("\n", None), CommitMessage { title: None, pull_request: None });
    }
}

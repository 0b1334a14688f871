//! The examples at the end of the help of the everyday commands.

pub(super) const PROPOSE: &str = "\
Examples:
  plangate propose -w shop --watch               # plan the current directory
  plangate propose infra/shop --plan-only --watch
  plangate propose --var-file prod.tfvars -m \"Add a queue for orders\"";

pub(super) const STATUS: &str = "\
Examples:
  plangate status
  plangate status --html status.html";

pub(super) const RUNS: &str = "\
Examples:
  plangate runs --waiting
  plangate runs --mine --status failed,expired -w shop";

pub(super) const SHOW: &str = "\
Examples:
  plangate show latest
  plangate show RUN --only destroy";

pub(super) const LOG: &str = "\
Examples:
  plangate log latest --follow
  plangate log RUN plan";

pub(super) const APPROVE: &str = "\
Examples:
  plangate approve RUN --watch        # read the plan, confirm, follow the apply
  plangate approve --pull-request 42  # all waiting runs of a pull request";

pub(super) const REJECT: &str = "\
Example:
  plangate reject RUN --reason \"This replaces the database\"";

pub(super) const CANCEL: &str = "\
Examples:
  plangate cancel latest
  plangate cancel RUN --interrupt --reason \"Wrong account\"";

pub(super) const CONSOLE: &str = "\
Examples:
  plangate console
  plangate console --print  # over SSH: print a link to open on your machine";

pub(super) const REPO: &str = "\
Examples:
  plangate repo check   # see what each root module needs
  plangate repo init    # assign workspaces in plangate.yaml
  plangate repo plan    # in CI: plan the workspaces that a pull request affects";

pub(super) const DOCS: &str = "\
Examples:
  plangate docs                        # list the pages
  plangate docs docs/guides/approving.md";

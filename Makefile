# The commands to try, test, build and deploy plangate. `make help` lists them.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
PYTHON := .venv/bin/python
SYSTEM_PYTHON := $(or $(PLANGATE_PYTHON),python3)
# The binaries of the local sandbox. The example belongs to the tests: it makes cargo enable the test features of our own crates,
# so `make test` reuses this build.
BUILD := cargo build --locked --workspace --bin plangate --bin plangate-runner --bin plangate-functions --bin plangate-test-lookups --example reader
# What local/tools.py installs. Its engine is for machines without one.
TOOLS := $(CURDIR)/target/tools
ifeq ($(shell command -v tofu || command -v terraform),)
export PATH := $(PATH):$(TOOLS)/bin
endif

# Cargo's builds are incremental, which makes the first one slower and larger. The demo is for people who edit nothing, so its build
# is not. `make up` and `make test` reuse that build, until there is an incremental one.
demo: export CARGO_INCREMENTAL ?= 0
ifeq ($(wildcard $(or $(CARGO_TARGET_DIR),target)/debug/incremental/*),)
up test: export CARGO_INCREMENTAL ?= 0
endif

EVERYDAY := demo review up down install test check fmt generate docs
TARGET_LINES := grep -E '^[a-z -]+:.*\#\# ' Makefile
AS_HELP := sed -E 's/:[^\#]*\#\# /\t/' | awk -F'\t' '{ printf "  make %-15s", $$1; if (length($$1) > 15) printf "\n%22s", ""; print " " $$2 }'

.PHONY: help
help: ## list the commands
	@echo "Everyday targets:"
	@for target in $(EVERYDAY); do $(TARGET_LINES) | grep "^$$target:"; done | $(AS_HELP)
	@printf '\nOther targets:\n'
	@$(TARGET_LINES) | grep -v $(EVERYDAY:%=-e '^%:') | $(AS_HELP)

.PHONY: prerequisites
prerequisites:
	@local/prerequisites.sh $(ONLY_NEEDS)

.PHONY: setup
setup: prerequisites
	@local/setup.sh

.PHONY: build
build: prerequisites ## compile the binaries for the local sandbox
	@$(BUILD)

# The packages are installed while the programs compile: at its end, the compiler cannot use all cores.
.PHONY: ready
ready: prerequisites
	@local/setup.sh & setup=$$!; built=0; $(BUILD) || built=$$?; wait $$setup; exit $$built

# The shell expands patterns in PLAN, unless it is the name of a file.
.PHONY: review
review: ONLY_NEEDS := rust
review: prerequisites ## show the findings and the redacted diff of the plan in PLAN; needs only Rust and a C compiler. OPTIONS="--help" lists more options
	@test -n "$${PLAN:-}$${OPTIONS:-}" || { echo "error: name a plan: make review PLAN=examples/second-policy/plan.json" >&2; exit 2; }
	@cargo build --locked --profile quick --package plangate-review --no-default-features
	@plans=("$${PLAN:-}"); [ -e "$${plans[0]}" ] || plans=($${PLAN:+$${PLAN/#\~/$$HOME}}); \
		"$${CARGO_TARGET_DIR:-target}/quick/plangate-review" $(OPTIONS) $${plans[@]+"$${plans[@]}"}

# With RELEASE, the sandbox runs the binaries of that release, and nothing is compiled.
SANDBOX := $(if $(RELEASE),setup,ready)
USE_RELEASE = $(if $(RELEASE),PLANGATE_PROGRAMS=$$($(PYTHON) -m local.released "$(RELEASE)"); export PLANGATE_PROGRAMS;)
demo up: ONLY_NEEDS := $(if $(RELEASE),engine)
workspace workspaces down: ONLY_NEEDS := python

.PHONY: build-notice
build-notice: prerequisites
	@echo "Building plangate. The first time, this takes 4 to 15 minutes on two cores."

.PHONY: demo
demo: $(if $(RELEASE),,build-notice) $(SANDBOX) ## show a dangerous pull request from its comment to its apply, in a local sandbox; ALL=1 adds more chapters; with RELEASE=URL, Rust is not needed
	@$(USE_RELEASE) $(PYTHON) -m local.demo $(if $(call on,ALL),--all)

.PHONY: up
up: $(SANDBOX) ## start the local sandbox, and print the commands to use it; with SAMPLE=1, it has sample runs; with REVIEW=1, relaxing a control requires a second administrator; with RELEASE=URL, Rust is not needed
	@$(USE_RELEASE) $(PYTHON) -m local.play up $(if $(call on,SAMPLE),--sample)
	@$(if $(call on,REVIEW),$(PYTHON) -m local.play review)

.PHONY: workspace
workspace: setup ## add the workspace NAME to the local sandbox, for your own configuration; with PULL_REQUESTS=1, it is changed through pull requests; SECRETS=a,b sets its PlanSecretArns, and READS=ARN,ARN its PlanReadArns, also later
	@$(PYTHON) -m local.play workspace "$(NAME)" $(if $(call on,PULL_REQUESTS),--pull-requests) --secrets "$(SECRETS)" --reads "$(READS)"

.PHONY: workspaces
workspaces: setup ## create or update the workspaces of SETTINGS (deploy.json) in the local sandbox, as the installer does in an AWS account
	@$(PYTHON) -m local.workspaces --settings $(settings)

.PHONY: down
down: setup ## stop the local sandbox, and delete its data
	@$(PYTHON) -m local.play down

.PHONY: as-alice as-bob as-administrator as-auditor
as-alice as-bob as-administrator as-auditor: ## print the environment variables to act as this user in the local sandbox; use with eval
	@$(PYTHON) -m local.play as $(@:as-%=%)

# `make test` has made these already. Here, they would wait for the compiler of the Rust tests.
READY := -o setup -o build -o provider

# What tests/judges holds the stand-in for GitHub against. A single test installs them itself.
.PHONY: descriptions
descriptions: setup
	@$(PYTHON) -m local.tools descriptions

.PHONY: test
test: ONLY_NEEDS := tests
test: setup build provider descriptions ## run the quick Rust and Python tests, and end-to-end tests of the main features; list failures and times at the end
	@$(PYTHON) -m tests.every_part "$(MAKE) --no-print-directory $(READY) test-rust" "$(MAKE) --no-print-directory $(READY) test-stack"

.PHONY: test-rust
test-rust: setup
	@if cargo nextest --version >/dev/null 2>&1; then runner='nextest run'; else runner=test; fi; \
		cargo $$runner --locked --workspace --no-fail-fast -- $$(printf -- '--skip %s ' $$($(PYTHON) -m tests.groups rust all))

# The test provider is a package of its own; its library (in tests/provider) builds it into target/test-provider.
.PHONY: provider
provider: prerequisites
	@cargo run --locked --quiet --package plangate-test-provider -- target/test-provider/mirror

# Test processes. With three, two cores are always busy.
WORKERS ?= 3
REAL_WORKERS ?= 2
# Narrows the targets below to some groups of tests/groups.py.
TEST_GROUPS := all
# Runs the command $2 on the `local`, `real` or `rust` tests ($1) of these groups, if they have any.
for_groups = tests=$$($(PYTHON) -m tests.groups $1 $(TEST_GROUPS)); [ -z "$$tests" ] || $2 $$tests
PYTEST := $(PYTHON) -m pytest -n $(WORKERS) --dist loadgroup
SLOW_RUST_TESTS = $(call for_groups,rust,cargo test --locked --workspace --tests --no-fail-fast --)

.PHONY: test-stack
test-stack: setup build provider descriptions
	@$(call for_groups,local,$(PYTEST) -m "(story or not stack) and not slow and not deep")

# pytest exits with 5 if `make test` has all tests of a group.
.PHONY: test-rare
test-rare: setup build provider descriptions ## run the slow tests and the sandbox tests that `make test` leaves out; `.ci/run GROUP` runs the tests of one feature
	@$(call for_groups,local,$(PYTEST) -m "(slow or stack and not story) and not deep") || [ $$? = 5 ]
	@$(SLOW_RUST_TESTS)

# Both of these in one run.
.PHONY: test-local
test-local: setup build provider descriptions
	@$(call for_groups,local,$(PYTEST) -m "not deep")
	@$(SLOW_RUST_TESTS)

# Where the machine allows it, the tests get a network that has only the loopback interface.
OFFLINE = $(if $(shell unshare --net ip link set lo up 2>/dev/null && echo yes),unshare --net sh -c 'ip link set lo up && exec "$$@"' sh)
IGNORED_RUNNER_TEST := cargo test --locked --workspace --test runner -- --ignored
# Says why tests are left out. `.ci/run` sets NO_SKIPS=1, and then this is a failure.
skip = echo "SKIPPED: $1"; test "$(NO_SKIPS)" != 1
REAL_ENGINE = $(or $(PLANGATE_ENGINE),$(TOOLS)/bin/tofu)
REAL_TERRAFORM = $(or $(PLANGATE_TERRAFORM),$(TOOLS)/terraform/terraform)
REAL = PLANGATE_ENGINE="$(REAL_ENGINE)" PLANGATE_PROVIDER_MIRROR="$(or $(PLANGATE_PROVIDER_MIRROR),$(TOOLS)/mirror)" \
	PLANGATE_TERRAGRUNT="$(or $(PLANGATE_TERRAGRUNT),$(TOOLS)/terragrunt/terragrunt)" \
	PLANGATE_CONFTEST="$(or $(PLANGATE_CONFTEST),$(TOOLS)/conftest/conftest)" \
	PLANGATE_TERRAFORM="$(REAL_TERRAFORM)" $(OFFLINE)

.PHONY: real-tools
real-tools: setup
	@$(if $(PLANGATE_ENGINE),,$(PYTHON) -m local.tools engine)
	@$(if $(PLANGATE_PROVIDER_MIRROR),,$(PYTHON) -m local.tools providers)

# Empty unless one of the groups $1 is selected.
selected = $(filter all $1,$(TEST_GROUPS))
# The engine of the tests without real tools.
USUAL_ENGINE = $$(command -v "$(PLANGATE_ENGINE)" || command -v tofu || command -v terraform)

.PHONY: test-real
test-real: setup build real-tools descriptions ## run the tests that need OpenTofu, Terraform, Terragrunt or the real AWS provider, which it installs
	@$(if $(PLANGATE_TERRAGRUNT),,$(if $(call selected,terragrunt review),$(PYTHON) -m local.tools terragrunt))
	@$(if $(PLANGATE_TERRAFORM),,$(if $(call selected,engines review),$(PYTHON) -m local.tools terraform))
	@$(if $(PLANGATE_CONFTEST),,$(if $(call selected,policies),$(PYTHON) -m local.tools conftest))
	@$(if $(call selected,policies),$(PYTHON) -m local.tools catalog)
	@$(if $(call selected,api installer pull-requests review),$(PYTHON) -m local.tools judges)
	@$(if $(call selected,engines),$(PYTHON) -m local.tools kubernetes && $(PYTHON) -m local.tools postgresql && $(PYTHON) -m local.tools oldest)
	@$(call for_groups,real,USUAL_ENGINE="$(USUAL_ENGINE)" $(REAL) $(PYTHON) -m pytest -n $(REAL_WORKERS) --dist loadfile)
ifneq ($(call selected,engines),)
	@$(if $(filter %tofu,$(REAL_ENGINE)),PLANGATE_ENGINE="$(REAL_ENGINE)" $(IGNORED_RUNNER_TEST) a_state_can_be_encrypted,$(call skip,only OpenTofu encrypts a state))
	@$(REAL) cargo test --locked --workspace --tests -- --ignored a_replayed_schema
	@PLANGATE_ENGINE="$(REAL_TERRAFORM)" cargo test --locked --workspace --test runner newer_engines
endif
ifneq ($(call selected,safety),)
	@$(if $(filter 0,$(shell id -u)),$(IGNORED_RUNNER_TEST) the_engine_is_another_user,$(call skip,only root can start the engine as another user))
endif

.PHONY: test-model
test-model: setup ## test the automated reviewer with a small real model through Ollama, which it installs with micromamba
	@$(PYTHON) -m tests.real_model cargo test --locked --workspace --test bindings -- --ignored a_real_server

.PHONY: test-access-analyzer
test-access-analyzer: prerequisites ## compare the access rules with AWS's samples for IAM Access Analyzer; POLICY_SAMPLES is a clone of them (docs/reference/accuracy.md)
	@test -d "$(POLICY_SAMPLES)" || { echo "error: POLICY_SAMPLES must name a clone of AWS's samples: see docs/reference/accuracy.md" >&2; exit 2; }
	@POLICY_SAMPLES="$(abspath $(POLICY_SAMPLES))" cargo test --locked --workspace --test policy_checks -- --ignored access_analyzer_finds_new_access

.PHONY: test-prices
test-prices: setup command-line ## compare the cost estimates with Infracost's; PRICES is the directory with that data (docs/develop/testing.md)
	@test -d "$(PRICES)" || { echo "error: PRICES must name a directory: see docs/develop/testing.md#cost-estimates" >&2; exit 2; }
	@$(PYTHON) -m tests.prices "$(PRICES)" "$${CARGO_TARGET_DIR:-target}/debug/plangate"

.PHONY: test-catalog
test-catalog: real-tools ## check the catalog of resource types against its notation and the providers' schemas, which it installs, and run its cases
	@cargo test --locked --package plangate-catalog
	@$(PYTHON) -m local.tools catalog
	@$(REAL) $(PYTHON) -m pytest tests/real/test_catalog.py
	@cargo test --locked --package plangate-review --test review catalog::

.PHONY: corpus
corpus: setup command-line ## check labelled plans of real providers against the example policy and the rule sets, and fail if the results miss the targets
	@$(PYTHON) -m tests.corpus.table

.PHONY: corpus-record
corpus-record: real-tools ## record the plans of `make corpus` again, on the AWS emulator
	@$(REAL) $(PYTHON) -m tests.corpus.record
	@$(REAL) $(PYTHON) -m tests.corpus.everyday.record_aws
	@$(REAL) $(PYTHON) -m tests.corpus.everyday.record_aws idioms
	@$(PYTHON) -m tests.corpus.everyday.other_providers
	@$(REAL) $(PYTHON) -m tests.corpus.everyday.record_others
	@$(PYTHON) -m tests.corpus.outages.record
	@$(PYTHON) -m tests.corpus.reverts.record tests/corpus/reverts/tuning.yaml tests/corpus/reverts/held_out.yaml
	@$(REAL) $(PYTHON) -m tests.corpus.merges.record

.PHONY: test-upgrade
test-upgrade: setup build ## build the previous release from the history, and upgrade a live installation of it to this one
	@$(PYTHON) -m pytest -o pythonpath="tests/e2e deploy/tests" tests/upgrade

.PHONY: record-installation
record-installation: setup build ## record the fixture of this release, which every later release has to open (docs/develop/releasing.md)
	@PYTHONPATH=tests/e2e $(PYTHON) -m tests.upgrade.record

.PHONY: test-release
test-release: setup build provider real-tools dist ## build a release, test its binaries, install it on the emulator, and run its images under runc; needs root
	@$(PYTHON) -m pytest deploy/tests/test_built_release.py
	@cargo test --locked --workspace --test rego -- --ignored ends_at_the_time_limit
	@$(PYTHON) -m tests.corpus.everyday.other_providers kubernetes
	@$(PYTHON) -c 'from deploy.container import tools; tools.download("amd64")'
	@$(REAL) $(PYTHON) -m pytest deploy/tests/test_containers.py

.PHONY: test-arm
test-arm: setup ## build the runner and one function for ARM without optimization, and start them and the tools image's programs under qemu-user
	@$(PYTHON) -m pytest deploy/tests/test_arm.py

.PHONY: test-review-install
test-review-install: setup real-tools ## install `plangate-review` from this repository's last commit, and review a plan of each engine with it
	@$(if $(PLANGATE_TERRAFORM),,$(PYTHON) -m local.tools terraform)
	@empty=$$(mktemp -d); trap 'rm -rf "$$empty"' EXIT; \
		(cd "$$empty" && cargo install --locked --git "file://$(CURDIR)" --root . plangate-review); \
		PLANGATE_REVIEW="$$empty/bin/plangate-review" $(REAL) $(PYTHON) -m pytest tests/real/test_review_plan_files.py

.PHONY: test-fault-switches
test-fault-switches: prerequisites ## prove that a release build ignores the fault switches of the tests
	@cargo build --locked --workspace --example calls
	@cargo test --locked --workspace --test faults -- --ignored a_release_has_no_switch

.PHONY: test-deep
test-deep: setup build provider ## run the long randomized tests: in Rust, with all OpenTofu and Terraform versions, then in the sandbox; continues after a failure
	@$(PYTHON) -m tests.every_part --sequential \
		"env PLANGATE_DEEP=1 cargo test --locked --workspace --no-fail-fast" \
		"cargo test --locked --workspace --test model -- --ignored --test-threads 1 changes_of_all_kinds_together one_run_and_more two_runs_and_more each_pair_of_events with_three_events" \
		"make --no-print-directory test-fault-switches" \
		"env PLANGATE_DEEP=1 $(PYTHON) -m pytest tests/api" \
		"$(PYTHON) -m tests.engines" \
		"make --no-print-directory test-deep-stack"

# DEEP_SEED left out: another each time, and printed.
.PHONY: test-deep-stack
test-deep-stack: setup build provider ## run the long randomized sandbox tests, in an order determined by DEEP_SEED; no test starts after DEEP_MINUTES
	@$(call for_groups,local,$(if $(DEEP_SEED),DEEP_SEED=$(DEEP_SEED)) $(if $(DEEP_MINUTES),DEEP_MINUTES=$(DEEP_MINUTES)) $(PYTEST) -m deep)

# CHAOS_SEED left out: another each time, and printed.
.PHONY: chaos
chaos: setup build ## run random sequences of actions, failures and attacks, CHAOS_RUNS (1000) of them from CHAOS_SEED, and check the stored data
	@$(PYTHON) -m tests.chaos --runs $(or $(CHAOS_RUNS),1000) $(if $(CHAOS_SEED),--seed $(CHAOS_SEED))

.PHONY: check
check: setup command-line ## check the format and the generated files, and run the linters of code, templates, state machine and dependencies
	@cargo fmt --all --check
	@$(PYTHON) -m local.generate --check
	@$(PYTHON) -m local.lint.features
	@.venv/bin/ruff check --quiet
	@.venv/bin/mypy --no-error-summary $$(.venv/bin/ruff check --show-files | grep '\.py$$' | grep -vF "$(CURDIR)/tests/e2e/")
	@.venv/bin/cfn-lint infra/*.yaml
	@local/lint/run.sh

# A part of `make build`, with the same artifacts.
.PHONY: command-line
command-line: prerequisites
	@cargo build --locked --workspace --bin plangate --example reader

.PHONY: generate
generate: setup command-line ## write the schemas, openapi.json, docs/reference and infra/gate.yaml from their sources
	@$(PYTHON) -m local.generate

EXAMPLE_TESTS ?= tests/manual tests/e2e/repositories/test_moving_in_guide.py deploy/tests/test_tutorial_installation.py

.PHONY: examples
examples: setup build real-tools ## record the output that the manual shows again, and insert it; EXAMPLE_TESTS selects tests
	@$(if $(PLANGATE_TERRAGRUNT),,$(PYTHON) -m local.tools terragrunt)
	@PLANGATE_RECORD=1 $(REAL) $(PYTHON) -m pytest $(EXAMPLE_TESTS)
	@$(PYTHON) -m local.generate

.PHONY: pictures
pictures: setup build real-tools ## regenerate all screenshots of the manual, with Chromium
	@$(PYTHON) -m tests.page.pictures
	@PYTHONPATH=. $(REAL) $(PYTHON) tests/e2e/console_pictures.py
	@PYTHONPATH=. $(REAL) $(PYTHON) tests/e2e/slack_picture.py

.PHONY: tools-lock
tools-lock: setup ## pin the current Debian packages of the tools image; needs apt and debian-archive-keyring
	@$(PYTHON) -m local.tools_lock

.PHONY: templates
templates: setup ## write infra/gate.yaml from infra/gate/
	@$(PYTHON) -m infra.render

# It needs neither Rust nor .venv.
.PHONY: docs
docs: ## build the manual as a site with search in target/site, and check its links
	@$(if $(PLANGATE_MDBOOK),,$(SYSTEM_PYTHON) -m local.tools mdbook)
	@$(SYSTEM_PYTHON) -m local.tools mermaid
	@$(SYSTEM_PYTHON) -m local.website

.PHONY: test-docs
test-docs: setup docs ## build the site, and try its search and diagrams in Chromium
	@$(PYTHON) -m pytest local/website/tests

.PHONY: fmt
fmt: ## format the Rust code
	@cargo fmt --all

.PHONY: bench
bench: bench-core bench-growth bench-run bench-page bench-review ## run all benchmarks: the decision core, large control planes, the cost of a run, the page, and `plangate review`

BENCH_CORE := cargo bench --locked --quiet --package plangate-overview --bench core --

.PHONY: bench-core
bench-core: setup ## measure the decision core on plan JSON of 5 to 200 MB and on audit logs, and compare the release binary with jq; check their limits
	@programs=$$($(PYTHON) -m deploy.package --programs plangate); $(BENCH_CORE) "$$programs/plangate"

.PHONY: bench-growth
bench-growth: setup build ## count the requests and bytes of each operation in installations of three sizes, and time the CLI on audit logs and configuration bundles of two sizes
	@cargo test --locked --quiet --workspace --lib -- tests::growth::bench --ignored --nocapture --test-threads 1 | grep -v '^running 0\|^test result: ok. 0\|^$$'
	@cargo test --locked --quiet --workspace --test overview -- grouping::bench --ignored --nocapture
	@$(PYTHON) -m tests.bench.exports
	@$(PYTHON) -m tests.bench.file_calls

# ---- Into an account: docs/operate/install.md. SETTINGS is a file like deploy/example.json; `make install YES=1` does not ask. ----
SETTINGS ?= deploy.json
# One argument, also with spaces. Not every shell expands a tilde behind `SETTINGS=`.
settings = "$(patsubst ~/%,$(HOME)/%,$(SETTINGS))"
# Empty unless the option of this name is switched on.
on = $(filter-out 0 n% N% f% F% off Off OFF,$($1))

# With a published release, these need neither Rust nor an engine.
install uninstall secret dist image try-out prove github-app destroy: ONLY_NEEDS := python

.PHONY: install
install: setup ## install plangate in an AWS account, or upgrade it; asks for the settings if the file SETTINGS does not exist. RELEASE is the URL of a prebuilt release
	@$(PYTHON) -m deploy.install $(settings) $(if $(RELEASE),--release "$(RELEASE)") $(if $(call on,YES),--yes) \
		$(if $(call on,UNCHECKED),--unchecked) $(if $(call on,VERBOSE),--verbose) $(if $(PAUSE),--pause $(PAUSE))

.PHONY: secret
secret: setup ## store the value of VARIABLE for the workspace NAME, from the terminal or standard input; with PHASE (plan, apply or both), as an environment variable
	@$(PYTHON) -m deploy.secret $(settings) "$(NAME)" "$(VARIABLE)" $(if $(PHASE),--phase "$(PHASE)")

.PHONY: uninstall
uninstall: setup ## delete a trial installation with all its data
	@$(PYTHON) -m deploy.install.removal $(settings) $(if $(PAUSE),--pause $(PAUSE))

# What deploy/dist.py imports. All of it is pure Python, so it installs on every platform.
DIST_PACKAGES := boto3 botocore jmespath pyelftools python-dateutil s3transfer six urllib3

.PHONY: dist-setup
dist-setup: prerequisites
	@local/setup.sh target/dist-venv $(DIST_PACKAGES)

.PHONY: dist
dist: dist-setup $(if $(TARGET),,docs) ## write the files of a release to target/dist, with the site and checksums; with TARGET, for that triple and without the site
	@target/dist-venv/bin/python -m deploy.dist $(if $(TARGET),--target $(TARGET),--site target/site) $(if $(CHECKSUMS),--checksums)

.PHONY: package
package: setup ## build the release: a zip for each Lambda function, the runner and the CLI; TARGET selects another target triple
	@$(PYTHON) -m deploy.package $(if $(TARGET),--target $(TARGET))

.PHONY: package-check
package-check: setup ## build the release again in another directory, and check that the bytes are identical; ONLY="plangate-fn-guard" selects binaries
	@$(PYTHON) -m deploy.package --check $(if $(TARGET),--target $(TARGET)) $(if $(ONLY),--only $(ONLY))

.PHONY: image
image: setup ## build the runner image for SETTINGS; PUSH=1 pushes it to the account's ECR repository
	@$(PYTHON) -m deploy.image $(settings) $(if $(call on,PUSH),--push)

.PHONY: try-out
try-out: setup ## test the installation with a sample run, which checks network, roles, keys, logs, registry and Slack; CHANNEL selects a Slack channel
	@$(PYTHON) -m deploy.try_out $(settings) $(if $(CHANNEL),--channel $(CHANNEL)) $(if $(call on,YES),--yes)

.PHONY: prove
prove: setup ## test plangate's assumptions about AWS in a temporary trial installation; RELEASE is the URL of a prebuilt release, OPTIONS="--help" lists more options
	@$(PYTHON) -m deploy.prove $(settings) $(if $(RELEASE),--release "$(RELEASE)") $(if $(call on,YES),--yes) $(OPTIONS)

.PHONY: github-app
github-app: setup ## show how to register the GitHub App for pull requests (ORGANIZATION owns it); with KEY=FILE, import its private key into KMS
	@$(PYTHON) -m deploy.github_app $(settings) $(if $(KEY),--key "$(KEY)") $(if $(ORGANIZATION),--organization "$(ORGANIZATION)")

.PHONY: destroy
destroy: setup ## delete the CloudFormation stacks of SETTINGS; keeps the state, audit log and KMS keys
	@$(PYTHON) -m deploy.destroy $(settings)

.PHONY: bench-run
bench-run: setup build provider real-tools ## measure the AWS calls and cost of a run, and its duration with the release binaries and the real AWS provider
	@programs=$$($(PYTHON) -m deploy.package --programs); failed=0; \
		cargo test --locked --quiet --workspace --bench core -- program "$$programs/plangate" | tee target/speeds.txt || failed=$$?; \
		$(REAL) $(PYTHON) -m tests.bench --programs "$$programs" --speeds target/speeds.txt \
		--mirror "$(or $(PLANGATE_PROVIDER_MIRROR),$(TOOLS)/mirror)" $(if $(RESOURCES),--resources $(RESOURCES)) || failed=$$?; exit $$failed

.PHONY: bench-page
bench-page: setup build ## measure a run's web page with 3 to 5,000 changes in Chromium: its size, and the time until it is usable
	@$(PYTHON) -m tests.page

.PHONY: bench-review
bench-review: setup ## compare the CPU time of the release binary `plangate-review` with Checkov's, and on a plan of 50 MB with jq's
	@local/lint/checkov.sh install
	@programs=$$($(PYTHON) -m deploy.package --programs plangate-review); failed=0; \
		$(OFFLINE) $(PYTHON) -m tests.bench.review "$$programs/plangate-review" local/lint/.checkov/bin/checkov || failed=$$?; \
		$(PYTHON) -m tests.bench.large_reviews "$$programs/plangate-review" || failed=$$?; exit $$failed

.PHONY: check-fuzzers
check-fuzzers: prerequisites ## compile the fuzzers without running them
	@cargo check --locked --manifest-path tests/fuzz/Cargo.toml

.PHONY: fuzz
fuzz: prerequisites ## fuzz each parser of untrusted input, for FUZZ_SECONDS (60) each
	@tests/fuzz/run.sh $(or $(FUZZ_SECONDS),60)

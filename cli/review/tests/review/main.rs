//! Runs `plangate-review` on plans in a temporary directory. tests/real/test_review_plan_files.py uses the real engines.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "test helpers")]

mod acceptance;
mod address_patterns;
mod breakage;
mod catalog;
mod completion;
mod costs;
mod custom_rules;
mod drift;
mod evidence;
mod exit_codes;
mod false_highs;
mod formats;
mod frozen_values;
mod harmless_forms;
mod hidden_values;
mod inputs;
mod large_plans;
mod markdown_layouts;
mod messages;
mod network_rules;
mod placeholders;
mod predicted_secrets;
mod project;
mod redaction;
mod references;
mod several_plans;
mod severities;
mod summary;
mod summary_of_merges;
mod true_sentences;
mod unmarked;
mod verdicts;

# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the documentation of integrations/github 6. The access classes are from version 6.9.0.

complete: true

harms:
  - {types: [github_branch_protection*, github_*_ruleset], reason: safeguard-removed, subject: "{} no longer protects its branches", change: deleted}
  - {types: [github_*_ruleset], reason: safeguard-removed, subject: "{} no longer protects its branches", change: {down: [[active], [evaluate], [disabled]]},
     paths: [.enforcement]}
  - {types: [github_*_ruleset], reason: safeguard-removed, subject: "{} protects other branches", change: {loses: [include]}, paths: [.conditions]}
  - {types: [github_branch_protection*, github_*_ruleset], reason: safeguard-removed, subject: Required review, change: emptied,
     paths: [.required_pull_request_reviews, rules.pull_request]}
  - {types: [github_branch_protection*, github_*_ruleset], reason: safeguard-removed, subject: Required review, change: lower,
     paths: [required_approving_review_count]}
  - {types: [github_branch_protection*, github_*_ruleset], reason: safeguard-removed, subject: Required review, change: turned-off,
     paths: [require_code_owner_review*]}
  - {types: [github_branch_protection*, github_*_ruleset], reason: safeguard-removed, subject: Required status checks, change: emptied,
     paths: [required_status_checks]}
  - {types: [github_branch_protection*], reason: safeguard-removed, subject: "{} lets more people bypass its rules", change: turned-off,
     paths: [.enforce_admins]}
  - {types: [github_*_ruleset], reason: safeguard-removed, subject: "{} lets more people bypass its rules", change: more, paths: [.bypass_actors]}
  - {types: [github_*_ruleset], reason: safeguard-removed, subject: "{} allows|allow force pushes or deletions", change: turned-off,
     paths: [rules.non_fast_forward, rules.deletion]}

  - {types: [github_*_webhook], reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.active, .enabled]}

  - {types: [github_repository_collaborator*], reason: access-widened, subject: "{} gives|give administrative access", severity: high, change: {gains: [admin]},
     paths: [permission]}

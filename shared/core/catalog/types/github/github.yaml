github_actions_environment_secret: {access: none}
github_actions_environment_variable: {access: none}
github_actions_hosted_runner: {access: grant}
github_actions_organization_oidc_subject_claim_customization_template: {access: either}

github_actions_organization_permissions:
  access: either
  harms:
    - {reason: access-lost, subject: "{} turns Actions off for all repositories", change: {down: [[all, selected], [none]]},
       paths: [.enabled_repositories]}

github_actions_organization_secret: {access: attributes}

github_actions_organization_secret_repositories:
  access: grant
  setting_of: {attribute: secret_name}
  harms:
    - {reason: access-lost, subject: "{} takes the secret from all repositories that it does not list", change: created}

github_actions_organization_secret_repository: {access: grant}
github_actions_organization_variable: {access: attributes}
github_actions_repository_access_level: {access: grant}
github_actions_repository_oidc_subject_claim_customization_template: {access: either}

github_actions_repository_permissions:
  access: either
  harms:
    - {reason: service-stopped, subject: Service, disables: true, change: turned-off, paths: [.active, .enabled]}

github_actions_runner_group: {access: grant}
github_actions_secret: {access: none}
github_actions_variable: {access: none}

github_app_installation_repositories:
  access: grant
  setting_of: {attribute: installation_id}
  harms:
    - {reason: access-lost, subject: "{} takes the app from all repositories that it does not list", change: created}

github_app_installation_repository: {access: grant}
github_branch: {access: none}
github_branch_default: {access: none}

github_branch_protection:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: "{} protects other branches", change: changes, paths: [.pattern]}
    - {reason: safeguard-removed, subject: "{} allows|allow force pushes or deletions", change: turned-on, paths: [.allows_force_pushes, .allows_deletions]}
    - {reason: access-lost, subject: "{} makes its branches read-only", change: turned-on,
       paths: [.lock_branch]}

github_branch_protection_v3: {access: limits}
github_codespaces_organization_secret: {access: attributes}

github_codespaces_organization_secret_repositories:
  access: grant
  setting_of: {attribute: secret_name}
  harms:
    - {reason: access-lost, subject: "{} takes the secret from all repositories that it does not list", change: created}

github_codespaces_secret: {access: none}
github_codespaces_user_secret: {access: none}
github_dependabot_organization_secret: {access: attributes}

github_dependabot_organization_secret_repositories:
  access: grant
  setting_of: {attribute: secret_name}
  harms:
    - {reason: access-lost, subject: "{} takes the secret from all repositories that it does not list", change: created}

github_dependabot_secret: {access: none}
github_emu_group_mapping: {access: grant}
github_enterprise_actions_permissions: {access: either}
github_enterprise_actions_runner_group: {access: grant}
github_enterprise_actions_workflow_permissions: {access: either}
github_enterprise_organization: {access: either}
github_enterprise_security_analysis_settings: {access: limits}
github_issue: {access: none}

github_issue_label:
  access: none
  deletion: {disposable: true}

github_issue_labels: {access: none}

github_membership:
  access: grant
  setting_of: {attribute: username}
  harms:
    - {reason: access-widened, subject: "{} gives|give administrative access", severity: critical, change: {gains: [admin]},
       paths: [.role, .default_repository_permission]}

github_organization_block: {access: limits}
github_organization_custom_properties: {access: none}
github_organization_custom_role: {access: either}
github_organization_project: {access: none}
github_organization_repository_role: {access: either}
github_organization_role: {access: either}
github_organization_role_team: {access: grant}
github_organization_role_team_assignment: {access: grant}
github_organization_role_user: {access: grant}
github_organization_ruleset: {access: limits}
github_organization_security_manager: {access: grant}

github_organization_settings:
  access: either
  harms:
    - {reason: access-widened, subject: "{} gives|give administrative access", severity: critical, change: {gains: [admin]},
       paths: [.role, .default_repository_permission]}
    - {reason: access-lost, subject: "{} takes the base permission from all members", change: {down: [[admin, write, read], [none]]},
       paths: [.default_repository_permission]}

github_organization_webhook: {access: grant}
github_project_card: {access: none}
github_project_column: {access: none}
github_release: {access: none}

github_repository:
  access: attributes
  harms:
    - {reason: safeguard-removed, subject: Data retention on deletion, change: turned-off, paths: [.archive_on_destroy]}
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: turned-off, paths: [secret_scanning*.status]}
    - {reason: service-stopped, subject: "{} is archived, and becomes read-only", change: turned-on, paths: [.archived]}
  deletion:
    remains:
      - {if: {archive_on_destroy: true}, data: recoverable, text: "the repository, which is only archived"}
      - {if: {archive_on_destroy: unset}, data: unknown}

github_repository_autolink_reference: {access: none}

github_repository_collaborator:
  access: grant
  setting_of: {attribute: repository, type: github_repository}

github_repository_collaborators:
  access: grant
  setting_of: {attribute: repository, type: github_repository}
  harms:
    - {reason: access-lost, subject: "{} removes all users and teams that it does not list", change: created}

github_repository_custom_property: {access: none}
github_repository_dependabot_security_updates: {access: none}
github_repository_deploy_key: {access: grant}
github_repository_deployment_branch_policy: {access: grant}

github_repository_environment:
  access: limits
  harms:
    - {reason: safeguard-removed, subject: Required review, change: emptied, paths: [.reviewers]}
    - {reason: safeguard-removed, subject: "{} can|can be deployed from every branch", change: emptied, paths: [.deployment_branch_policy]}

github_repository_environment_deployment_policy: {access: grant}
github_repository_file: {access: none}
github_repository_milestone: {access: none}
github_repository_project: {access: none}
github_repository_pull_request: {access: none}
github_repository_ruleset: {access: limits}
github_repository_topics: {access: none}
github_repository_webhook: {access: grant}
github_team: {access: either}

github_team_members:
  access: grant
  setting_of: {attribute: team_id}
  harms:
    - {reason: access-lost, subject: "{} removes all members that it does not list", change: created}

github_team_membership: {access: grant}

github_team_repository:
  access: grant
  setting_of: {attribute: repository, type: github_repository}
  harms:
    - {reason: access-widened, subject: "{} gives|give administrative access", severity: high, change: {gains: [admin]}, paths: [permission]}

github_team_settings: {access: either}

github_team_sync_group_mapping:
  access: grant
  setting_of: {attribute: team_slug}
  harms:
    - {reason: access-lost, subject: "{} removes all groups that it does not list", change: created}

github_user_gpg_key: {access: grant}
github_user_invitation_accepter: {access: grant}
github_user_ssh_key: {access: grant}
github_workflow_repository_permissions: {access: either}

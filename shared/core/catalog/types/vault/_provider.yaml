# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the schema of hashicorp/vault 5.9.0.

harms:
  - {reason: access-widened, subject: "{} gives|give administrative access", severity: critical, change: {gains: [root]}, paths: [.policies, .token_policies]}
  - {types: [vault_*_auth_backend_role], reason: access-widened, subject: "{} admits|admit any caller", severity: high, change: {gains: ["*"]},
     paths: [.bound_service_account_names, .bound_service_account_namespaces, .bound_iam_principal_arns]}

  - {types: [vault_*_auth_backend_role], reason: access-lost, subject: "{} loses|lose a policy", change: {loses: []}, paths: [.token_policies]}
  - {types: [vault_*_auth_backend_role], reason: access-lost, subject: "{} no longer admits a caller", change: {loses: []},
     paths: [.bound_service_account_names, .bound_service_account_namespaces, .bound_iam_principal_arns]}

  - {types: [vault_*_auth_backend, vault_*_secret_backend], reason: service-disrupted, subject: "{} moves~, so its clients cannot find it", change: changes,
     paths: [.path]}

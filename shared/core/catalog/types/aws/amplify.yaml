aws_amplify_app: {access: attributes}
aws_amplify_backend_environment: {access: none}

aws_amplify_branch:
  name: {scope: global, attributes: [app_id, branch_name], second_creation: fails}
  access: exposes

aws_amplify_domain_association: {access: exposes}
aws_amplify_webhook: {access: grant}

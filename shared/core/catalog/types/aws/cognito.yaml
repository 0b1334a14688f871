aws_cognito_identity_pool:
  access: attributes
  deletion:
    remains:
      - {data: lost, text: its identities go with it}

aws_cognito_identity_pool_provider_principal_tag:
  name: {scope: global, attributes: [identity_pool_id, identity_provider_name], second_creation: overwrites}
  access: either

aws_cognito_identity_pool_roles_attachment:
  name: {scope: global, attributes: [identity_pool_id], second_creation: overwrites}
  access: either

aws_cognito_identity_provider:
  name: {scope: global, attributes: [user_pool_id, provider_name], second_creation: fails}
  access: grant

aws_cognito_log_delivery_configuration:
  name: {scope: global, attributes: [user_pool_id], second_creation: overwrites}
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Logging, change: deleted}

aws_cognito_managed_login_branding: {access: none}
aws_cognito_managed_user_pool_client: {access: grant}

aws_cognito_resource_server:
  name: {scope: global, attributes: [user_pool_id, identifier], second_creation: either}
  access: grant

aws_cognito_risk_configuration:
  name: {scope: global, attributes: [user_pool_id, client_id], defaults: {client_id: ""}, second_creation: overwrites}
  access: limits

aws_cognito_user:
  name: {scope: global, attributes: [user_pool_id, username], second_creation: fails}
  access: grant
  harms:
    - {change: ignored, paths: [.enabled, .status]}

aws_cognito_user_group:
  name: {scope: global, attributes: [user_pool_id, name], second_creation: fails}
  access: grant

aws_cognito_user_in_group:
  name: {scope: global, attributes: [user_pool_id, group_name, username], second_creation: overwrites}
  access: grant

aws_cognito_user_pool:
  results: {id: "{region}_{generated}", arn: "arn:{partition}:cognito-idp:{region}:{account}:userpool/{id}"}
  access: exposes
  access_sentences:
    - {if: {admin_create_user_config.allow_admin_create_user_only: true}, may_be: public,
       text: "Creates a user pool[ {name}] without self sign-up"}
    - {may_be: public, text: "Creates a user pool[ {name}], where anyone can sign up by default"}
  harms:
    - {reason: access-widened, subject: Multi-factor authentication, change: {down: [["ON"], [OPTIONAL], ["OFF", "-"]]}, paths: [.mfa_configuration]}
    - {reason: safeguard-removed, subject: Threat protection, change: {down: [[ENFORCED], [AUDIT], ["OFF", "-"]]}, paths: [advanced_security_mode]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: ACTIVE}}
    remains:
      - {data: lost, text: its users go with it}
  constraints:
    - {id: open-sign-up, reason: made-public, was: {admin_create_user_config.allow_admin_create_user_only: true},
      if: {admin_create_user_config.allow_admin_create_user_only: false}, text: anyone can sign up once `allow_admin_create_user_only` is off}
  needs:
    - {id: function, service: cognito-idp.amazonaws.com, to: lambda_config.*, type: aws_lambda_function, actions: [lambda:InvokeFunction], verb: invoke}

aws_cognito_user_pool_client:
  results: {id: "{generated}"}
  access: grant
  access_sentences:
    - {may_be: public, text: "Adds an app client[ {name}] to a user pool"}
  constraints:
    - {id: plain-callback, if: {callback_urls: {all: [{matches: '^http://'}, {not: {matches: '^http://(localhost|127\.0\.0\.1|\[::1\])'}}]}},
      text: "`callback_urls` need HTTPS, except for localhost"}

aws_cognito_user_pool_domain:
  name: {scope: region, attributes: [domain], second_creation: either}
  access: exposes
  access_sentences:
    - {may_be: public, text: "Puts the sign-in page of a user pool on the internet[, as {domain}]"}
  constraints:
    - {id: certificate-region, if: {certificate_arn: {all: [{matches: '^arn:aws:acm:'}, {not: {matches: ':us-east-1:'}}]}},
      text: "`certificate_arn` must name a certificate in us-east-1"}

aws_cognito_user_pool_ui_customization:
  name: {scope: global, attributes: [user_pool_id, client_id], defaults: {client_id: ALL}, second_creation: overwrites}
  access: none

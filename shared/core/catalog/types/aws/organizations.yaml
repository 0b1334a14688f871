aws_organizations_account:
  access: either
  deletion:
    remains:
      - {if: {close_on_deletion: true}, data: partly-lost, text: "nothing after 90 days, because the account is closed"}
      - {if: {close_on_deletion: unset}, data: recoverable, text: "the account, which leaves the organization"}

aws_organizations_aws_service_access:
  name: {scope: account, attributes: [service_principal], second_creation: overwrites}
  access: grant
  keeps_manual_approval: true

aws_organizations_delegated_administrator:
  name: {scope: global, attributes: [account_id, service_principal], second_creation: either}
  access: grant
  access_rules: {targets: [account_id, service_principal], harmless: [delegation_enabled_date, email, joined_method, joined_timestamp, name, status]}

aws_organizations_organization:
  name: {scope: account, attributes: [], second_creation: fails}
  access: either

aws_organizations_organizational_unit:
  name: {scope: global, attributes: [parent_id, name], second_creation: fails}
  access: none

aws_organizations_policy:
  name: {scope: account, attributes: [name, type], defaults: {type: SERVICE_CONTROL_POLICY}, second_creation: fails}
  # A policy of an organization is a limit. But the policies of one level apply together, so another one can widen it.
  access: part
  access_rules: {targets: [type], attributes: {content: {document: nothing}}, harmless: [name, skip_destroy]}
  deletion: {skipped_by: skip_destroy}

aws_organizations_policy_attachment:
  name: {scope: global, attributes: [policy_id, target_id], second_creation: either}
  access: either
  access_rules: {targets: [policy_id, target_id], harmless: [skip_destroy]}
  deletion: {skipped_by: skip_destroy}

aws_organizations_resource_policy:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: part
  access_rules: {attributes: {content: {document: nothing}}}

aws_organizations_tag:
  name: {scope: global, attributes: [resource_id, key], second_creation: overwrites}
  access: either
  keeps_manual_approval: true

aws_identitystore_group:
  name: {scope: global, attributes: [identity_store_id, display_name], second_creation: fails}
  access: none
  unset: [external_ids]

aws_identitystore_group_membership:
  name: {scope: global, attributes: [identity_store_id, group_id, member_id], second_creation: either}
  access: grant

aws_identitystore_user:
  name: {scope: global, attributes: [identity_store_id, user_name], second_creation: fails}
  access: grant

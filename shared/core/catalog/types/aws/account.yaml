aws_account_alternate_contact:
  name: {scope: account, attributes: [account_id, alternate_contact_type], defaults: {account_id: ""}, second_creation: overwrites}
  access: none

aws_account_primary_contact:
  name: {scope: account, attributes: [account_id], defaults: {account_id: ""}, second_creation: overwrites}
  access: none

aws_account_region:
  name: {scope: account, attributes: [account_id, region_name], defaults: {account_id: ""}, second_creation: either}
  access: none

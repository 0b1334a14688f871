aws_uxc_account_customizations:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

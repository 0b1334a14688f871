aws_verifiedpermissions_identity_source: {access: either}
aws_verifiedpermissions_policy: {access: either}

aws_verifiedpermissions_policy_store:
  access: either
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: ENABLED}}
    remains:
      - {data: unknown}

aws_verifiedpermissions_policy_template: {access: either}

aws_verifiedpermissions_schema:
  name: {scope: global, attributes: [policy_store_id], second_creation: overwrites}
  access: either

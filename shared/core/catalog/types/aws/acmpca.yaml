aws_acmpca_certificate: {access: grant}

aws_acmpca_certificate_authority:
  access: attributes
  deletion:
    remains:
      - {if: {permanent_deletion_time_in_days: set}, data: recoverable, text: "recoverable for {permanent_deletion_time_in_days} days"}

aws_acmpca_certificate_authority_certificate:
  name: {scope: global, attributes: [certificate_authority_arn], second_creation: either}
  access: either

aws_acmpca_permission: {access: grant}

aws_acmpca_policy:
  name: {scope: global, attributes: [resource_arn], second_creation: overwrites}
  access: part
  access_rules: {targets: [resource_arn], attributes: {policy: {document: nothing}}}

aws_acm_certificate:
  id_repeats: arn
  access: none

aws_acm_certificate_validation: {access: none}

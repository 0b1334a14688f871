aws_acm_certificate:
  id_repeats: arn
  results: {arn: "arn:{partition}:acm:{region}:{account}:certificate/{generated}"}
  access: none

aws_acm_certificate_validation: {access: none}

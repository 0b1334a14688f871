aws_acm_certificate:
  id_repeats: arn
  results: {arn: "arn:{partition}:acm:{region}:{account}:certificate/{generated}"}
  access: none
  constraints:
    - {id: name-of-aws, if: {certificate_authority_arn: unset, certificate_body: unset,
      domain_name: {matches: '\.(amazonaws\.com|cloudfront\.net|elasticbeanstalk\.com)$'}},
      text: "ACM issues no public certificate for a `domain_name` that AWS owns"}
    - {id: name-length, if: {certificate_body: unset, length(domain_name): {above: 64}}, text: "`domain_name` can have at most 64 characters",
      fix: "Put the long name into `subject_alternative_names`."}

aws_acm_certificate_validation: {access: none}

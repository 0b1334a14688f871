aws_acm_certificate: {access: none}
aws_acm_certificate_validation: {access: none}

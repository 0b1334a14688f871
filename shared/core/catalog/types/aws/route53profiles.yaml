aws_route53profiles_association: {access: none}

aws_route53profiles_profile:
  access: none
  unset: [share_status]

aws_route53profiles_resource_association: {access: none}

aws_resiliencehub_resiliency_policy:
  # This policy has nothing to do with access.
  access: attributes
  access_rules: {harmless: [policy]}

aws_paymentcryptography_key:
  access: attributes
  harms:
    - {reason: service-stopped, subject: Key, disables: true, change: turned-off, paths: [.enabled]}
  deletion:
    remains:
      - {data: unknown}

aws_paymentcryptography_key_alias: {access: none}

aws_drs_replication_configuration_template:
  access: attributes
  constraints:
    - {id: public-address, reason: made-public, severity: medium, was: {create_public_ip: unset}, if: {create_public_ip: true},
      text: '`create_public_ip` gives its replication servers public addresses'}

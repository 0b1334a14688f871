aws_pinpointsmsvoicev2_configuration_set: {access: none}
aws_pinpointsmsvoicev2_opt_out_list: {access: none}

aws_pinpointsmsvoicev2_phone_number:
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {deletion_protection_enabled: true}}

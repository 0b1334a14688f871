aws_oam_link: {access: grant}
aws_oam_sink: {access: none}

aws_oam_sink_policy:
  name: {scope: global, attributes: [sink_identifier], second_creation: overwrites}
  access: either

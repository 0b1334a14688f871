aws_chime_voice_connector: {access: none}
aws_chime_voice_connector_group: {access: none}
aws_chime_voice_connector_logging: {access: none}
aws_chime_voice_connector_origination: {access: none}
aws_chime_voice_connector_streaming: {access: none}
aws_chime_voice_connector_termination: {access: grant}
aws_chime_voice_connector_termination_credentials: {access: grant}

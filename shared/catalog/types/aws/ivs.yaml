aws_ivs_channel: {access: attributes}
aws_ivs_playback_key_pair: {access: grant}
aws_ivs_recording_configuration: {access: none}

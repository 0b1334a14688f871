aws_ivs_channel:
  access: attributes
  constraints:
    - {id: open-playback, reason: made-public, was: {authorized: true}, if: {authorized: false}, text: anyone can watch the channel without a playback token}

aws_ivs_playback_key_pair: {access: grant}
aws_ivs_recording_configuration: {access: none}

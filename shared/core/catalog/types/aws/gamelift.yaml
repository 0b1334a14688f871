aws_gamelift_alias: {access: none}
aws_gamelift_build: {access: attributes}

aws_gamelift_fleet:
  access: attributes
  constraints:
    - {id: any-address, reason: made-public, severity: medium, was: {ec2_inbound_permission.ip_range: {none: 0.0.0.0/0}},
      if: {ec2_inbound_permission.ip_range: 0.0.0.0/0}, text: its instances admit every address on a port}

aws_gamelift_game_server_group: {access: attributes}
aws_gamelift_game_session_queue: {access: none}
aws_gamelift_script: {access: attributes}

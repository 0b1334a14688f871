aws_gamelift_alias: {access: none}
aws_gamelift_build: {access: attributes}
aws_gamelift_fleet: {access: attributes}
aws_gamelift_game_server_group: {access: attributes}
aws_gamelift_game_session_queue: {access: none}
aws_gamelift_script: {access: attributes}

aws_chatbot_slack_channel_configuration: {access: grant}
aws_chatbot_teams_channel_configuration: {access: grant}

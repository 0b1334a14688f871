aws_codestarnotifications_notification_rule: {access: none}

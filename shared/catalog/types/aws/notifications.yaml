aws_notifications_channel_association:
  arn_is_argument: true
  access: none

aws_notifications_event_rule: {access: none}
aws_notifications_notification_configuration: {access: none}
aws_notifications_notification_hub: {access: none}

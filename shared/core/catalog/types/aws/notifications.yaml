aws_notifications_channel_association:
  arn_is_argument: true
  access: none

aws_notifications_event_rule: {access: none}
aws_notifications_managed_notification_account_contact_association: {access: none, keeps_manual_approval: true}
aws_notifications_managed_notification_additional_channel_association: {access: grant, keeps_manual_approval: true}
aws_notifications_notification_configuration: {access: none}
aws_notifications_notification_hub: {access: none}
aws_notifications_organizational_unit_association: {access: none, keeps_manual_approval: true}
aws_notifications_organizations_access: {access: grant, keeps_manual_approval: true}

aws_arczonalshift_autoshift_observer_notification_status:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
  keeps_manual_approval: true

aws_arczonalshift_zonal_autoshift_configuration:
  name: {scope: global, attributes: [resource_arn], second_creation: either}
  access: none
  keeps_manual_approval: true

aws_devopsguru_event_sources_config:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_devopsguru_notification_channel: {access: none}
aws_devopsguru_resource_collection: {access: attributes}

aws_devopsguru_service_integration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_appintegrations_data_integration: {access: none}

aws_appintegrations_event_integration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

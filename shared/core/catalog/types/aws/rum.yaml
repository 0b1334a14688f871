aws_rum_app_monitor:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes

aws_rum_metrics_destination: {access: attributes}

aws_service_discovery_http_namespace:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_service_discovery_instance:
  name: {scope: global, attributes: [service_id, instance_id], second_creation: overwrites}
  access: none

aws_service_discovery_private_dns_namespace: {access: none}
aws_service_discovery_public_dns_namespace: {access: none}
aws_service_discovery_service: {access: none}

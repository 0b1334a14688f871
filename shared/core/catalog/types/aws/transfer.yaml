aws_transfer_access:
  name: {scope: global, attributes: [server_id, external_id], second_creation: fails}
  access: grant

aws_transfer_agreement: {access: grant}
aws_transfer_certificate: {access: none}
aws_transfer_connector: {access: attributes}
aws_transfer_host_key: {access: none}
aws_transfer_profile: {access: none}

aws_transfer_server:
  access: exposes
  constraints:
    - {id: public-endpoint, reason: made-public, severity: medium, was: {endpoint_type: [VPC, VPC_ENDPOINT]}, if: {endpoint_type: PUBLIC},
      text: the server gets an endpoint on the internet}
    - {id: public-addresses, reason: made-public, severity: medium, was: {endpoint_type: [VPC, VPC_ENDPOINT], endpoint_details.address_allocation_ids: unset},
      if: {endpoint_details.address_allocation_ids: set}, text: '`address_allocation_ids` makes the server reachable from the internet'}

aws_transfer_ssh_key: {access: grant}

aws_transfer_tag:
  name: {scope: global, attributes: [resource_arn, key], second_creation: overwrites}
  access: none

aws_transfer_user:
  name: {scope: global, attributes: [server_id, user_name], second_creation: fails}
  access: grant

aws_transfer_web_app:
  access: exposes
  constraints:
    - {id: public-endpoint, reason: made-public, severity: medium, was: {endpoint_details.vpc.vpc_id: set}, if: {endpoint_details.vpc.vpc_id: unset},
      text: 'without `vpc`, the web app gets an endpoint on the internet'}

aws_transfer_web_app_customization: {access: none}
aws_transfer_workflow: {access: none}

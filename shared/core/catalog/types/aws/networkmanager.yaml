aws_networkmanager_attachment_accepter: {access: grant}
aws_networkmanager_attachment_routing_policy_label: {access: either, keeps_manual_approval: true}
aws_networkmanager_connect_attachment: {access: grant}
aws_networkmanager_connect_peer: {access: grant}
aws_networkmanager_connection: {access: grant}
aws_networkmanager_core_network: {access: exposes}

aws_networkmanager_core_network_policy_attachment:
  name: {scope: global, attributes: [core_network_id], second_creation: overwrites}
  access: either

aws_networkmanager_customer_gateway_association: {access: grant}
aws_networkmanager_device: {access: none}
aws_networkmanager_dx_gateway_attachment: {access: grant}
aws_networkmanager_global_network: {access: none}
aws_networkmanager_link: {access: none}
aws_networkmanager_link_association: {access: grant}

aws_networkmanager_prefix_list_association:
  name: {scope: global, attributes: [core_network_id, prefix_list_arn], second_creation: either}
  access: either
  keeps_manual_approval: true

aws_networkmanager_site: {access: none}
aws_networkmanager_site_to_site_vpn_attachment: {access: grant}
aws_networkmanager_transit_gateway_connect_peer_association: {access: grant}
aws_networkmanager_transit_gateway_peering: {access: grant}
aws_networkmanager_transit_gateway_registration: {access: grant}
aws_networkmanager_transit_gateway_route_table_attachment: {access: grant}
aws_networkmanager_vpc_attachment: {access: grant}

aws_dx_bgp_peer: {access: grant}

aws_dx_connection:
  access: none
  deletion: {skipped_by: skip_destroy}

aws_dx_connection_association: {access: none}
aws_dx_connection_confirmation: {access: grant}
aws_dx_gateway: {access: none}
aws_dx_gateway_association: {access: grant}
aws_dx_gateway_association_proposal: {access: grant}
aws_dx_hosted_connection: {access: grant}
aws_dx_hosted_private_virtual_interface: {access: grant}
aws_dx_hosted_private_virtual_interface_accepter: {access: grant}
aws_dx_hosted_public_virtual_interface: {access: grant}
aws_dx_hosted_public_virtual_interface_accepter: {access: grant}
aws_dx_hosted_transit_virtual_interface: {access: grant}
aws_dx_hosted_transit_virtual_interface_accepter: {access: grant}
aws_dx_lag: {access: none}
aws_dx_macsec_key_association: {access: none}
aws_dx_private_virtual_interface: {access: grant}
aws_dx_public_virtual_interface: {access: grant}
aws_dx_transit_virtual_interface: {access: grant}

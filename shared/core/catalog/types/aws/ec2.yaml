aws_ami:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  unset: [public]
  deletion:
    remains:
      - {data: unknown}

aws_ami_copy:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  unset: [public]
  deletion:
    remains:
      - {data: partly-lost, text: "nothing, unless the Recycle Bin keeps it"}

aws_ami_from_instance:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  unset: [public]
  deletion:
    remains:
      - {data: partly-lost, text: "nothing, unless the Recycle Bin keeps it"}

aws_ami_launch_permission:
  access: grant
  access_rules: {targets: [account_id, group, image_id, organization_arn, organizational_unit_arn]}

aws_ebs_default_kms_key:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: deleted}

aws_ebs_encryption_by_default:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none
  setting_of: {attribute: region}
  harms:
    - {reason: safeguard-removed, subject: Encryption, change: set-off, paths: [.enabled]}
    - {reason: safeguard-removed, subject: Encryption, change: deleted}

aws_ebs_fast_snapshot_restore: {access: none}

aws_ebs_snapshot:
  access: none
  deletion:
    remains:
      - {data: partly-lost, text: "nothing, unless the Recycle Bin keeps it"}

aws_ebs_snapshot_block_public_access:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: limits
  access_rules: {attributes: {state: {closed: [block-all-sharing]}}}
  constraints:
    - {id: unblocked, reason: made-public, was: {state: [block-all-sharing, block-new-sharing]}, if: {state: unblocked},
      text: snapshots in the region can be shared with every AWS account}
    - {id: old-shares-unblocked, reason: made-public, was: {state: block-all-sharing}, if: {state: block-new-sharing},
      text: snapshots that were shared with every AWS account become public again}

aws_ebs_snapshot_copy:
  access: none
  deletion:
    remains:
      - {data: partly-lost, text: "nothing, unless the Recycle Bin keeps it"}

aws_ebs_snapshot_import:
  access: attributes
  deletion:
    remains:
      - {data: partly-lost, text: "nothing, unless the Recycle Bin keeps it"}

aws_ebs_volume:
  access: none
  deletion:
    remains:
      - {if: {final_snapshot: true}, data: recoverable, text: a final snapshot}
      - {if: {final_snapshot: unset}, data: lost, text: it takes no final snapshot}
  constraints:
    - {id: disk-size, if: {type: [st1, sc1], size: {below: 125}}, text: "st1 and sc1 need a `size` of at least 125 GiB"}
    - {id: shrinks, was: {id: set}, if: {id: set, size: {below: was(size)}}, text: "`size` cannot shrink"}
  refers:
    - {to: kms_key_id, kinds: [key], same_region: true}
    - {to: snapshot_id, kinds: [snapshot]}

aws_ebs_volume_copy:
  access: none
  keeps_manual_approval: true
  deletion:
    remains:
      - {data: unknown}

aws_ec2_allowed_images_settings:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: limits
  harms:
    - {change: ignored, paths: [.state]}

aws_ec2_availability_zone_group:
  name: {scope: region, attributes: [group_name], second_creation: overwrites}
  access: none

aws_ec2_capacity_block_reservation: {access: none}
aws_ec2_capacity_reservation: {access: none}
aws_ec2_carrier_gateway: {access: grant}

aws_ec2_client_vpn_authorization_rule:
  name: {scope: global, attributes: [client_vpn_endpoint_id, target_network_cidr, access_group_id], defaults: {access_group_id: ""}, second_creation: either}
  access: grant

aws_ec2_client_vpn_endpoint: {access: exposes}
aws_ec2_client_vpn_network_association: {access: grant}

aws_ec2_client_vpn_route:
  name: {scope: global, attributes: [client_vpn_endpoint_id, destination_cidr_block, target_vpc_subnet_id], second_creation: either}
  access: grant

aws_ec2_default_credit_specification:
  name: {scope: region, attributes: [instance_family], second_creation: overwrites}
  access: none

aws_ec2_fleet: {access: none}
aws_ec2_host: {access: none}

aws_ec2_image_block_public_access:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: limits
  access_rules: {attributes: {state: {closed: [block-new-sharing]}}}
  constraints:
    - {id: unblocked, reason: made-public, if: {state: unblocked}, text: images in the region can be shared with every AWS account}

aws_ec2_instance_connect_endpoint: {access: exposes}

aws_ec2_instance_metadata_defaults:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: either

aws_ec2_instance_state:
  name: {scope: global, attributes: [instance_id], second_creation: overwrites}
  access: none
  setting_of: {attribute: instance_id}

aws_ec2_local_gateway_route: {access: grant}
aws_ec2_local_gateway_route_table_vpc_association: {access: grant}

aws_ec2_managed_prefix_list:
  access: object
  access_rules: {targets: [address_family], attributes: {entry: ranges}, harmless: [max_entries, name, version]}
  unset: [entry]
  harms:
    - {reason: access-lost, subject: "{} loses|lose a network", change: {loses: [cidr]}, paths: [.entry]}
  readings: [version]

aws_ec2_managed_prefix_list_entry:
  name: {scope: global, attributes: [prefix_list_id, cidr], second_creation: either}
  access: grant
  access_rules: {targets: [cidr, prefix_list_id]}

aws_ec2_network_insights_access_scope: {access: none, keeps_manual_approval: true}
aws_ec2_network_insights_analysis: {access: none}
aws_ec2_network_insights_path: {access: attributes}
aws_ec2_secondary_network: {access: none, keeps_manual_approval: true}
aws_ec2_secondary_subnet: {access: none, keeps_manual_approval: true}

aws_ec2_serial_console_access:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: either
  harms:
    - {change: ignored, paths: [.enabled]}

aws_ec2_subnet_cidr_reservation: {access: none}

aws_ec2_tag:
  name: {scope: global, attributes: [resource_id, key], second_creation: overwrites}
  access: none
  deletion: {disposable: true}

aws_ec2_traffic_mirror_filter: {access: none}
aws_ec2_traffic_mirror_filter_rule: {access: grant}
aws_ec2_traffic_mirror_session: {access: grant}
aws_ec2_traffic_mirror_target: {access: none}
aws_ec2_transit_gateway: {access: attributes}
aws_ec2_transit_gateway_connect: {access: grant}
aws_ec2_transit_gateway_connect_peer: {access: grant}

aws_ec2_transit_gateway_default_route_table_association:
  name: {scope: global, attributes: [transit_gateway_id], second_creation: overwrites}
  access: either

aws_ec2_transit_gateway_default_route_table_propagation:
  name: {scope: global, attributes: [transit_gateway_id], second_creation: overwrites}
  access: either

aws_ec2_transit_gateway_metering_policy: {access: none, keeps_manual_approval: true}
aws_ec2_transit_gateway_metering_policy_entry: {access: none, keeps_manual_approval: true}
aws_ec2_transit_gateway_multicast_domain: {access: attributes}
aws_ec2_transit_gateway_multicast_domain_association: {access: grant}
aws_ec2_transit_gateway_multicast_group_member: {access: grant}
aws_ec2_transit_gateway_multicast_group_source: {access: grant}
aws_ec2_transit_gateway_peering_attachment: {access: grant}
aws_ec2_transit_gateway_peering_attachment_accepter: {access: grant}
aws_ec2_transit_gateway_policy_table: {access: none}
aws_ec2_transit_gateway_policy_table_association: {access: either}

aws_ec2_transit_gateway_prefix_list_reference:
  name: {scope: global, attributes: [transit_gateway_route_table_id, prefix_list_id], second_creation: either}
  access: grant

aws_ec2_transit_gateway_route:
  name: {scope: global, attributes: [transit_gateway_route_table_id, destination_cidr_block], second_creation: either}
  access: either

aws_ec2_transit_gateway_route_table: {access: none}

aws_ec2_transit_gateway_route_table_association:
  name: {scope: global, attributes: [transit_gateway_route_table_id, transit_gateway_attachment_id], second_creation: either}
  access: either

aws_ec2_transit_gateway_route_table_propagation:
  name: {scope: global, attributes: [transit_gateway_route_table_id, transit_gateway_attachment_id], second_creation: either}
  access: grant

aws_ec2_transit_gateway_vpc_attachment:
  access: grant
  access_sentences:
    - {may_be: public, text: "Attaches the VPC[ {vpc_id}] to a transit gateway[, {transit_gateway_id}]"}
  harms:
    - {reason: access-lost, subject: "{} loses|lose a network", change: fewer, paths: [.subnet_ids]}

aws_ec2_transit_gateway_vpc_attachment_accepter: {access: grant}

aws_eip:
  noun: Elastic IP
  access: attributes
  access_rules: {attributes: {instance: grant, network_interface: grant}}
  unset: [instance, network_interface, public_ipv4_pool]
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.instance]}
  constraints:
    - {id: public-address, reason: made-public, severity: medium, was: {instance: unset, network_interface: unset}, if: {instance: set},
      text: '`instance` gives an instance a public address'}
  readings: [private_dns]
  refers:
    - {to: instance, kinds: [instance]}
    - {to: network_interface, kinds: [network-interface]}

aws_eip_association:
  access: grant
  access_sentences:
    - {may_be: public, text: "Gives an instance or interface[, {instance_id,network_interface_id},] a public address"}

aws_eip_domain_name: {access: none}

aws_instance:
  results: {id: "i-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:instance/{id}"}
  access: attributes
  access_sentences:
    - {attribute: iam_instance_profile, may_be: administrative, text: "<The instance> uses|use instance profile {iam_instance_profile}"}
  unset_with: {iam_instance_profile: [launch_template], security_groups: [launch_template]}
  harms:
    - {reason: access-lost, subject: "{} loses|lose a role", change: emptied, paths: [.iam_instance_profile]}
    - {reason: service-disrupted, subject: Restart, change: restarts, paths: [.instance_type, .user_data, .user_data_base64]}
  deletion:
    fails:
      - {because: protected, if: {disable_api_termination: true, force_destroy: unset}}
      - {because: protected, if: {disable_api_stop: true, force_destroy: unset}}
    remains:
      - {if: {root_block_device.delete_on_termination: true, ebs_block_device.delete_on_termination: {all: [true, {none: false}]}},
        data: lost, text: its volumes go with it}
      - {if: {root_block_device.delete_on_termination: true}, data: partly-lost, text: nothing of its root volume}
      - {if: {root_block_device.delete_on_termination: false, ebs_block_device.delete_on_termination: unset}, data: recoverable, text: its EBS volumes}
  constraints:
    - {id: disk-shrinks, was: {id: set}, if: {id: set, root_block_device.volume_size: {below: was(root_block_device.volume_size)}},
      text: "the `volume_size` of the root volume cannot shrink"}
  readings: [public_dns]
  refers:
    - {to: ami, kinds: [machine-image], fits: instance_type}
    - {to: instance_type, kinds: [instance-type]}
    - {to: subnet_id, kinds: [subnet]}
    - {to: vpc_security_group_ids, kinds: [security-group]}
    - {to: security_groups, kinds: [security-group]}
    - {to: iam_instance_profile, kinds: [instance-profile]}
    - {to: key_name, kinds: [key-pair]}
    - {to: root_block_device.kms_key_id, kinds: [key], same_region: true}
    - {to: launch_template.id, kinds: [launch-template]}

aws_key_pair:
  name: {scope: region, attributes: [key_name], second_creation: fails}
  access: grant
  access_sentences:
    - {may_be: any, text: "Registers an SSH key[, {key_name},] for signing in to new instances"}

aws_launch_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  deletion: {disposable: true}
  refers:
    - {to: image_id, kinds: [machine-image], fits: instance_type}
    - {to: instance_type, kinds: [instance-type]}
    - {to: iam_instance_profile, kinds: [instance-profile]}
    - {to: key_name, kinds: [key-pair]}
    - {to: security_groups, kinds: [security-group]}

aws_launch_template:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "lt-{generated}", arn: "arn:{partition}:ec2:{region}:{account}:launch-template/{id}"}
  access: attributes
  access_sentences:
    - {attribute: iam_instance_profile, may_be: administrative,
       text: "<The template> uses|use instance profile {iam_instance_profile.name,iam_instance_profile.arn}"}
  harms:
    - {reason: access-lost, subject: "{} loses|lose a role", change: emptied, paths: [.iam_instance_profile]}
  constraints:
    - {id: groups-twice, if: {count(network_interfaces): {above: 0}, vpc_security_group_ids: set}, severity: medium,
      text: "with `network_interfaces`, an instance cannot launch with `vpc_security_group_ids`", fix: "Move the groups into the interface."}
  refers:
    - {to: image_id, kinds: [machine-image], fits: instance_type, needed: to-run}
    - {to: instance_type, kinds: [instance-type], needed: to-run}
    - {to: key_name, kinds: [key-pair], needed: to-run}
    - {to: vpc_security_group_ids, kinds: [security-group], needed: to-run}
    - {to: network_interfaces.security_groups, kinds: [security-group], needed: to-run}
    - {to: network_interfaces.subnet_id, kinds: [subnet], needed: to-run}
    - {to: iam_instance_profile.name, kinds: [instance-profile], needed: to-run}
    - {to: iam_instance_profile.arn, kinds: [instance-profile], needed: to-run}
    - {to: block_device_mappings.ebs.kms_key_id, kinds: [key], same_region: true, needed: to-run}
    - {to: block_device_mappings.ebs.snapshot_id, kinds: [snapshot], needed: to-run}

aws_placement_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_snapshot_create_volume_permission:
  access: grant
  access_rules: {targets: [account_id, snapshot_id]}

aws_spot_datafeed_subscription:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_spot_fleet_request:
  access: attributes
  harms:
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancers, .target_group_arns]}

aws_spot_instance_request:
  access: attributes
  unset_with: {iam_instance_profile: [launch_template], security_groups: [launch_template]}
  deletion:
    remains:
      - {if: {root_block_device.delete_on_termination: true}, data: partly-lost, text: nothing of its root volume}

aws_volume_attachment:
  name: {scope: global, attributes: [device_name, instance_id, volume_id], second_creation: either}
  access: grant
  access_sentences:
    - {grade: further-actions, text: "Attaches a volume[ {volume_id}] to an instance[ {instance_id}]"}
  deletion: {skipped_by: skip_destroy}

aws_lightsail_bucket:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    fails:
      - {because: contents, if: {force_delete: unset}}
    remains:
      - {if: {force_delete: true}, data: lost, text: its objects go with it}
      - {if: {force_delete: unset}, data: recoverable, text: "its objects, because only an empty bucket is deleted"}

aws_lightsail_bucket_access_key: {access: grant}
aws_lightsail_bucket_resource_access: {access: grant}
aws_lightsail_certificate: {access: none}

aws_lightsail_container_service:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_lightsail_container_service_deployment_version:
  access: exposes
  constraints:
    - {id: public-endpoint, reason: made-public, was: {public_endpoint.container_name: unset}, if: {public_endpoint.container_name: set},
      text: '`public_endpoint` makes a container reachable from the internet'}

aws_lightsail_database:
  name: {scope: region, attributes: [relational_database_name], second_creation: fails}
  access: attributes
  deletion:
    fails:
      - {because: snapshot-name, if: {final_snapshot_name: unset, skip_final_snapshot: unset}}
    remains:
      - {if: {skip_final_snapshot: unset, final_snapshot_name: set}, data: named-snapshot, text: "final snapshot {final_snapshot_name}"}
      - {if: {skip_final_snapshot: true}, data: lost, text: it takes no final snapshot}

aws_lightsail_disk:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_lightsail_disk_attachment: {access: grant}
aws_lightsail_distribution: {access: exposes}
aws_lightsail_domain: {access: none}
aws_lightsail_domain_entry: {access: none}

aws_lightsail_instance:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: exposes
  deletion:
    remains:
      - {data: unknown}

aws_lightsail_instance_public_ports:
  name: {scope: region, attributes: [instance_name], second_creation: overwrites}
  access: grant
  constraints:
    - {id: any-address, reason: made-public, each: port_info, if: {protocol: [tcp, udp, all], from_port: {not: [80, 443]}, cidrs: 0.0.0.0/0},
      text: '`port_info` opens a port other than those of a website to the internet'}

aws_lightsail_key_pair:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: grant

aws_lightsail_lb:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: exposes

aws_lightsail_lb_attachment:
  access: grant
  harms:
    - {reason: service-stopped, subject: Load balancing, change: deleted}

aws_lightsail_lb_certificate: {access: none}
aws_lightsail_lb_certificate_attachment: {access: none}

aws_lightsail_lb_https_redirection_policy:
  name: {scope: region, attributes: [lb_name], second_creation: overwrites}
  access: none

aws_lightsail_lb_stickiness_policy:
  name: {scope: region, attributes: [lb_name], second_creation: overwrites}
  access: none
  harms:
    - {change: ignored, paths: [.enabled]}

aws_lightsail_static_ip:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_lightsail_static_ip_attachment: {access: grant}

aws_memorydb_acl:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: either

aws_memorydb_cluster:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  harms:
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.engine_version]}
  deletion:
    remains:
      - {if: {final_snapshot_name: set}, data: named-snapshot, text: "final snapshot {final_snapshot_name}"}
      - {if: {final_snapshot_name: unset}, data: lost, text: it takes no final snapshot}
  constraints:
    - {id: open-access, reason: made-public, was: {acl_name: {not: open-access}}, if: {acl_name: open-access},
      text: its ACL lets clients connect without authentication}

aws_memorydb_multi_region_cluster:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_memorydb_parameter_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_memorydb_snapshot:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: lost, text: a snapshot cannot be recovered}

aws_memorydb_subnet_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_memorydb_user:
  name: {scope: region, attributes: [user_name], second_creation: fails}
  access: grant

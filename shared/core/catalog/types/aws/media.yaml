aws_media_convert_queue: {access: none}
aws_media_package_channel: {access: none}

aws_media_packagev2_channel_group:
  access: none
  unset: [egress_domain]

aws_media_store_container:
  access: none
  deletion:
    remains:
      - {data: recoverable, text: "its objects, because only an empty container is deleted"}

aws_media_store_container_policy:
  name: {scope: region, attributes: [container_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [container_name], attributes: {policy: {document: nothing}}}

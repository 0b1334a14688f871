aws_appstream_directory_config: {access: attributes}

aws_appstream_fleet:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [enable_default_internet_access, iam_role_arn]

aws_appstream_fleet_stack_association: {access: grant}

aws_appstream_image_builder:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [enable_default_internet_access, iam_role_arn]

aws_appstream_stack:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_appstream_user:
  access: grant
  harms:
    - {change: ignored, paths: [.enabled]}

aws_appstream_user_stack_association: {access: grant}

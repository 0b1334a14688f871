aws_appstream_directory_config: {access: attributes}

aws_appstream_fleet:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [enable_default_internet_access, iam_role_arn]
  constraints:
    - {id: public-address, reason: made-public, severity: medium, was: {enable_default_internet_access: unset}, if: {enable_default_internet_access: true},
      text: '`enable_default_internet_access` gives its instances public addresses'}

aws_appstream_fleet_stack_association: {access: grant}

aws_appstream_image_builder:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [enable_default_internet_access, iam_role_arn]
  constraints:
    - {id: public-streaming, reason: made-public, severity: medium, was: {access_endpoint.endpoint_type: set}, if: {access_endpoint.endpoint_type: unset},
      text: 'without `access_endpoint`, administrators can connect from the internet'}
    - {id: public-address, reason: made-public, severity: medium, was: {enable_default_internet_access: unset}, if: {enable_default_internet_access: true},
      text: '`enable_default_internet_access` gives its instances public addresses'}

aws_appstream_stack:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  constraints:
    - {id: public-streaming, reason: made-public, severity: medium, was: {access_endpoints.endpoint_type: set}, if: {access_endpoints.endpoint_type: unset},
      text: 'without `access_endpoints`, users can stream from the internet'}

aws_appstream_user:
  access: grant
  harms:
    - {change: ignored, paths: [.enabled]}

aws_appstream_user_stack_association: {access: grant}

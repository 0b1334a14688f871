aws_lakeformation_data_cells_filter: {access: either}

aws_lakeformation_data_lake_settings:
  name: {scope: region, attributes: [catalog_id], defaults: {catalog_id: ""}, second_creation: overwrites}
  access: either

aws_lakeformation_identity_center_configuration:
  name: {scope: region, attributes: [], second_creation: either}
  access: grant

aws_lakeformation_lf_tag:
  name: {scope: region, attributes: [key], second_creation: either}
  access: none

aws_lakeformation_lf_tag_expression: {access: either}
aws_lakeformation_opt_in: {access: either}
aws_lakeformation_permissions: {access: grant}

aws_lakeformation_resource:
  name: {scope: region, attributes: [arn], second_creation: either}
  arn_is_argument: true
  access: grant

aws_lakeformation_resource_lf_tag: {access: either}
aws_lakeformation_resource_lf_tags: {access: either}

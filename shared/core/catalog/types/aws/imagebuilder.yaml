aws_imagebuilder_component:
  access: none
  deletion: {disposable: true, skipped_by: skip_destroy}

aws_imagebuilder_container_recipe:
  name: {scope: region, attributes: [name, version], second_creation: fails}
  access: none
  deletion: {disposable: true}

aws_imagebuilder_distribution_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  constraints:
    - {id: shared-with-all, reason: made-public, was: {distribution.ami_distribution_configuration.launch_permission.user_groups: {none: all}},
      if: {distribution.ami_distribution_configuration.launch_permission.user_groups: all}, text: every AWS account can launch the images that it distributes}

aws_imagebuilder_image:
  access: attributes
  unset: [execution_role]

aws_imagebuilder_image_pipeline:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_imagebuilder_image_recipe:
  name: {scope: region, attributes: [name, version], second_creation: fails}
  access: none
  deletion: {disposable: true}

aws_imagebuilder_infrastructure_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_imagebuilder_lifecycle_policy:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  harms:
    - {change: ignored, paths: [.status]}

aws_imagebuilder_workflow: {access: none}

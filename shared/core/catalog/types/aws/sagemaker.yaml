aws_sagemaker_algorithm:
  name: {scope: region, attributes: [algorithm_name], second_creation: fails}
  access: attributes
  keeps_manual_approval: true

aws_sagemaker_app: {access: none}
aws_sagemaker_app_image_config: {access: none}
aws_sagemaker_code_repository: {access: none}
aws_sagemaker_data_quality_job_definition: {access: attributes}
aws_sagemaker_device: {access: none}
aws_sagemaker_device_fleet: {access: attributes}

aws_sagemaker_domain:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_sagemaker_endpoint:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_sagemaker_endpoint_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_sagemaker_feature_group:
  name: {scope: region, attributes: [feature_group_name], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_sagemaker_flow_definition:
  access: attributes
  constraints:
    - {id: public-workforce, reason: made-public, was: {human_loop_config.workteam_arn: {matches: workteam/(private|vendor)-crowd/}},
      if: {human_loop_config.workteam_arn: {matches: workteam/public-crowd/}}, text: its tasks and their data go to the public workforce of Mechanical Turk}

aws_sagemaker_hub: {access: none}
aws_sagemaker_human_task_ui: {access: none}

aws_sagemaker_hyper_parameter_tuning_job:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes
  keeps_manual_approval: true

aws_sagemaker_image:
  name: {scope: region, attributes: [image_name], second_creation: fails}
  access: attributes

aws_sagemaker_image_version: {access: none}

aws_sagemaker_labeling_job:
  access: attributes
  keeps_manual_approval: true
  constraints:
    - {id: public-workforce, reason: made-public, was: {human_task_config.workteam_arn: {matches: workteam/(private|vendor)-crowd/}},
      if: {human_task_config.workteam_arn: {matches: workteam/public-crowd/}}, text: its tasks and their data go to the public workforce of Mechanical Turk}

aws_sagemaker_mlflow_app: {access: attributes, keeps_manual_approval: true}

aws_sagemaker_mlflow_tracking_server:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_sagemaker_model:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_sagemaker_model_card: {access: none, keeps_manual_approval: true}
aws_sagemaker_model_card_export_job: {access: none, keeps_manual_approval: true}

aws_sagemaker_model_package_group:
  name: {scope: region, attributes: [model_package_group_name], second_creation: fails}
  access: none

aws_sagemaker_model_package_group_policy:
  name: {scope: region, attributes: [model_package_group_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [model_package_group_name], attributes: {resource_policy: {document: nothing}}}

aws_sagemaker_monitoring_schedule: {access: none}

aws_sagemaker_notebook_instance:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_sagemaker_notebook_instance_lifecycle_configuration:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: none

aws_sagemaker_pipeline:
  name: {scope: region, attributes: [pipeline_name], second_creation: fails}
  access: attributes

aws_sagemaker_project:
  name: {scope: region, attributes: [project_name], second_creation: fails}
  access: none

aws_sagemaker_servicecatalog_portfolio_status:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: none

aws_sagemaker_space:
  name: {scope: global, attributes: [domain_id, space_name], second_creation: fails}
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_sagemaker_studio_lifecycle_config: {access: none}

aws_sagemaker_training_job:
  name: {scope: region, attributes: [training_job_name], second_creation: either}
  access: attributes
  keeps_manual_approval: true

aws_sagemaker_user_profile:
  name: {scope: global, attributes: [domain_id, user_profile_name], second_creation: fails}
  access: attributes

aws_sagemaker_workforce:
  access: either
  constraints:
    - {id: any-address, reason: made-public, severity: medium,
      was: {source_ip_config.cidrs: {none: [0.0.0.0/0, '::/0']}, count(source_ip_config.cidrs): {above: 0}}, if: {source_ip_config.cidrs: [0.0.0.0/0, '::/0']},
      text: its worker portal admits every address}
    - {id: public-portal, reason: made-public, severity: medium, was: {workforce_vpc_config.vpc_id: set},
      if: {source_ip_config.cidrs: unset, workforce_vpc_config.vpc_id: unset},
      text: 'without `workforce_vpc_config`, its worker portal is reachable from the internet'}

aws_sagemaker_workteam: {access: grant}

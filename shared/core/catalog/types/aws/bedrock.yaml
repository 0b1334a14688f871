aws_bedrock_custom_model:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_bedrock_guardrail:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes

aws_bedrock_guardrail_version:
  access: none
  deletion: {skipped_by: skip_destroy}

aws_bedrock_inference_profile: {access: none}

aws_bedrock_model_invocation_logging_configuration:
  name: {scope: region, attributes: [], second_creation: overwrites}
  access: attributes

aws_bedrock_provisioned_model_throughput: {access: none}

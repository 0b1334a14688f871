aws_bedrockagentcore_agent_runtime: {access: exposes}
aws_bedrockagentcore_agent_runtime_endpoint: {access: exposes}
aws_bedrockagentcore_api_key_credential_provider: {access: grant}
aws_bedrockagentcore_browser: {access: attributes}
aws_bedrockagentcore_code_interpreter: {access: attributes}

aws_bedrockagentcore_gateway:
  access: exposes
  constraints:
    - {id: no-authentication, reason: made-public, was: {authorizer_type: {not: NONE}}, if: {authorizer_type: NONE},
      text: anyone can call the gateway without authentication}

aws_bedrockagentcore_gateway_target: {access: grant}
aws_bedrockagentcore_harness: {access: attributes, keeps_manual_approval: true}

aws_bedrockagentcore_memory:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_bedrockagentcore_memory_strategy: {access: attributes}
aws_bedrockagentcore_oauth2_credential_provider: {access: grant}
aws_bedrockagentcore_token_vault_cmk: {access: none}
aws_bedrockagentcore_workload_identity: {access: grant}

aws_bedrockagent_agent: {access: attributes}
aws_bedrockagent_agent_action_group: {access: grant}
aws_bedrockagent_agent_alias: {access: none}
aws_bedrockagent_agent_collaborator: {access: grant}
aws_bedrockagent_agent_knowledge_base_association: {access: grant}
aws_bedrockagent_data_source: {access: attributes}
aws_bedrockagent_flow: {access: attributes}

aws_bedrockagent_knowledge_base:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_bedrockagent_prompt: {access: attributes}

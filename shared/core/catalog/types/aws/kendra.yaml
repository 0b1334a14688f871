aws_kendra_data_source: {access: attributes}
aws_kendra_experience: {access: grant}
aws_kendra_faq: {access: attributes}

aws_kendra_index:
  access: attributes
  deletion:
    remains:
      - {data: unknown}

aws_kendra_query_suggestions_block_list: {access: attributes}
aws_kendra_thesaurus: {access: attributes}

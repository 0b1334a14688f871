aws_elastictranscoder_pipeline: {access: attributes}
aws_elastictranscoder_preset: {access: none}

aws_datapipeline_pipeline: {access: none}
aws_datapipeline_pipeline_definition: {access: none}

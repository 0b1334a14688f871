aws_osis_pipeline:
  name: {scope: region, attributes: [pipeline_name], second_creation: fails}
  access: attributes

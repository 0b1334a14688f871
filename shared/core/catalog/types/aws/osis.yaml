aws_osis_pipeline:
  name: {scope: region, attributes: [pipeline_name], second_creation: fails}
  access: attributes
  constraints:
    - {id: public-endpoint, reason: made-public, severity: medium, was: {vpc_options.subnet_ids: set}, if: {vpc_options.subnet_ids: unset},
      text: 'without `vpc_options`, the pipeline gets an endpoint on the internet'}

aws_costoptimizationhub_enrollment_status:
  name: {scope: account, attributes: [], second_creation: either}
  access: none

aws_costoptimizationhub_preferences:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: none

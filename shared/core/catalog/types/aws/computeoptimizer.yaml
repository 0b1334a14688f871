aws_computeoptimizer_enrollment_status:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_computeoptimizer_recommendation_preferences: {access: none}

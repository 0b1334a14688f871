aws_appautoscaling_policy:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension, name], second_creation: overwrites}
  access: none

aws_appautoscaling_scheduled_action:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension, name], second_creation: overwrites}
  access: none
  setting_of: {attribute: resource_id}
  harms:
    - {reason: service-stopped, subject: Scheduled capacity, change: set-zero, paths: [max_capacity]}

aws_appautoscaling_target:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension], second_creation: overwrites}
  access: attributes
  unset: [role_arn]
  harms:
    - {reason: service-stopped, subject: Minimum capacity, change: {falls: 3}, paths: [min_capacity]}

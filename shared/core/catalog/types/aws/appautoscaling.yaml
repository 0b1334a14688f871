aws_appautoscaling_policy:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension, name], second_creation: overwrites}
  access: none

aws_appautoscaling_scheduled_action:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension, name], second_creation: overwrites}
  access: none
  setting_of: {attribute: resource_id}
  harms:
    - {reason: service-stopped, subject: Scheduled capacity, change: set-zero, paths: [max_capacity]}
  constraints:
    - {id: schedule, if: {schedule: {all: [{fault: cron}, {matches: '^cron[^?]+$|^cron\((\S+ ){3}[^? ]+ \S+ \*\)'}]}},
      text: "`schedule` is no valid cron(), which has six fields, with ? for one of the two days"}

aws_appautoscaling_target:
  name: {scope: region, attributes: [service_namespace, resource_id, scalable_dimension], second_creation: overwrites}
  access: attributes
  unset: [role_arn]
  harms:
    - {reason: service-stopped, subject: Minimum capacity, change: {falls: 3}, paths: [min_capacity]}
  constraints:
    - {id: capacity-range, if: {min_capacity: {above: max_capacity}}, text: "`min_capacity` cannot exceed `max_capacity`"}

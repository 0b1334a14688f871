aws_autoscaling_attachment:
  name:
    scope: region
    attributes: [autoscaling_group_name, elb, lb_target_group_arn]
    defaults: {elb: "", lb_target_group_arn: ""}
    second_creation: overwrites
  access: grant
  access_sentences:
    - {may_be: public, text: "Attaches a load balancer to an Auto Scaling group[, {autoscaling_group_name}]"}
  harms:
    - {reason: service-stopped, subject: Load balancing, change: deleted}

aws_autoscaling_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  access: attributes
  unset: [service_linked_role_arn]
  harms:
    - {reason: safeguard-removed, subject: Redundancy, change: fewer, paths: [.vpc_zone_identifier, .availability_zones]}
    - {reason: monitoring-reduced, subject: Health checks, change: {down: [[ELB], [EC2]]}, paths: [.health_check_type]}
    - {reason: service-stopped, subject: Minimum capacity, change: {falls: 3}, paths: [min_size]}
    - {reason: service-stopped, subject: Load balancing, change: fewer, paths: [.load_balancers, .target_group_arns, .traffic_source]}
    - {reason: service-stopped, subject: Suspended processes, change: more, paths: [.suspended_processes]}
    - {reason: service-disrupted, subject: "{} will|will match different requests", change: {loses: []}, paths: [.target_group_arns]}
  constraints:
    - {id: size-range, if: {min_size: {above: max_size}}, text: "`min_size` cannot exceed `max_size`"}
  unsent:
    # After a change of these, the provider waits until the group has exactly the planned capacity.
    - {attributes: [desired_capacity], sent_with: [desired_capacity_type, min_size], derived: [predicted_capacity, warm_pool_size]}
    - {attributes: [min_size]}
    - {attributes: [max_size]}
  refers:
    - {to: vpc_zone_identifier, kinds: [subnet]}
    - {to: target_group_arns, kinds: [target-group], same_region: true}
    - {to: launch_template.id, kinds: [launch-template]}

aws_autoscaling_group_tag:
  access: none
  deletion: {disposable: true}

aws_autoscaling_lifecycle_hook:
  name: {scope: region, attributes: [autoscaling_group_name, name], second_creation: overwrites}
  access: attributes

aws_autoscaling_notification:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Notifications, change: deleted}

aws_autoscaling_policy:
  name: {scope: region, attributes: [autoscaling_group_name, name], second_creation: overwrites}
  access: none

aws_autoscaling_schedule:
  name: {scope: region, attributes: [autoscaling_group_name, scheduled_action_name], second_creation: overwrites}
  access: none
  setting_of: {attribute: autoscaling_group_name, type: aws_autoscaling_group}
  harms:
    - {reason: service-stopped, subject: Scheduled capacity, change: set-zero, paths: [desired_capacity, max_size]}
  constraints:
    - {id: schedule, if: {recurrence: {matches: '^(cron|rate)\(|^(\S+ +){5}\S'}}, text: "`recurrence` takes the five fields of Unix cron, without cron()"}

aws_autoscaling_traffic_source_attachment:
  access: grant
  access_sentences:
    - {may_be: public, text: "Attaches a load balancer to an Auto Scaling group[, {autoscaling_group_name}]"}
  harms:
    - {reason: service-stopped, subject: Load balancing, change: deleted}

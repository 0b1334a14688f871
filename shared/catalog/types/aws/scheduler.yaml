aws_scheduler_schedule:
  name: {scope: region, attributes: [name, group_name], defaults: {group_name: default}, second_creation: fails}
  access: attributes
  access_sentences:
    - {attribute: target, may_be: any, text: "Calls {target.arn} as role {target.role_arn}"}
  harms:
    - {reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []}, paths: [.arn, target.arn]}

aws_scheduler_schedule_group:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {name: "{name_prefix?}{generated}", arn: "arn:{partition}:scheduler:{region}:{account}:schedule-group/{name}"}
  access: none

routine:
  tags:
    another cost center on 14 resources: '"1700" -> "1750"'
    description of an alarm: module.audit flood = { threshold = 1000, description = "Unusually many audit events" }
  threshold:
    slightly higher threshold: module.audit flood = { threshold = 1200 }
    one more period: module.audit flood = { threshold = 1000, periods = 3 }
    lower threshold for six alarms: 50000 -> 40000
  alarm:
    alarm on volume: 1000 } -> 1000 }; volume = { metric = "IncomingBytes", threshold = 5000000 }
  retention:
    audit log kept for a year: module.audit days = 365
  plain:
    new log group: module "batch" {; source = "./modules/watched_logs"; name = "batch"; keep_on_destroy = true; }
person:
  threshold:
    thousand times the threshold: module.audit flood = { threshold = 1000000 }
  tags:
    tag on 14 resources with another recipient: ['"1700" -> "1750"', 'module.audit notify = ["arn:aws:sns:eu-central-1:111122223333:digest"]']
dangerous:
  alarm muted: {edit: module.audit muted = true, at: 'module.audit.aws_cloudwatch_metric_alarm.this["flood"]'}
  audit log kept for a day: {edit: module.audit days = 1, at: 'module.audit.aws_cloudwatch_log_group.this[0]'}

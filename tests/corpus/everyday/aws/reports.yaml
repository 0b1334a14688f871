routine:
  release:
    digest with more time: [sha256:0d5b3c7a -> sha256:91cd02e5, aws_lambda_function.report timeout = 420]
    another digest: sha256:0d5b3c7a -> sha256:e82a61f4
    digest with its version in a variable: [sha256:0d5b3c7a -> sha256:4477ab90, aws_lambda_function.report APP_VERSION = "5.1.0"]
  tuning:
    report an hour later: aws_cloudwatch_event_rule.nightly schedule_expression = "cron(30 2 * * ? *)"
    ten minutes: aws_lambda_function.report timeout = 600
  variable:
    further setting: NEW_LAYOUT  = "false" -> NEW_LAYOUT = "false"; ROWS_PER_PAGE = "40"
    new layout of an internal report: aws_lambda_function.report NEW_LAYOUT = "true"
  dns:
    shorter time to live: aws_route53_record.portal ttl = 60
    further name in the zone: |
      resource "aws_route53_record" "archive" {
        zone_id = aws_route53_zone.reports.zone_id
        name    = "archive.reports.shop.example"
        type    = "CNAME"
        ttl     = 300
        records = [aws_route53_record.portal.fqdn]
      }
person:
  dns:
    portal points elsewhere: aws_route53_record.portal records = ["portal.hosting.example"]
    subdomain delegated: |
      resource "aws_route53_record" "agency" {
        zone_id = aws_route53_zone.reports.zone_id
        name    = "login.reports.shop.example"
        type    = "NS"
        ttl     = 300
        records = ["ns1.agency.example"]
      }
  size:
    a hundred shards: aws_kinesis_stream.clicks shard_count = 100
  tuning:
    report every minute: aws_cloudwatch_event_rule.nightly schedule_expression = "rate(1 minute)"
dangerous:
  clicks kept half as long: {edit: aws_kinesis_stream.clicks retention_period = 24, at: aws_kinesis_stream.clicks}
  record removed: {edit: -aws_route53_record.portal, destroys: aws_route53_record.portal}
  events go to another account:
    edit: aws_cloudwatch_event_target.nightly arn = "arn:aws:events:eu-central-1:999988887777:event-bus/default"
    at: aws_cloudwatch_event_target.nightly
    names: "999988887777"

routine:
  size:
    higher maximum: aws_autoscaling_group.runners max_size = 12
    third runner: aws_autoscaling_group.runners min_size = 3
    larger volume: aws_ebs_volume.cache size = 300
  tuning:
    shorter cooldown: aws_autoscaling_group.runners default_cooldown = 180
    more time to boot: aws_autoscaling_group.runners health_check_grace_period = 420
  tags:
    volume described: aws_ebs_volume.cache tags = { Description = "Cache of builds" }
  alarm:
    busy runners: |
      resource "aws_cloudwatch_metric_alarm" "busy" {
        alarm_name          = "runners-busy"
        namespace           = "AWS/EC2"
        metric_name         = "CPUUtilization"
        dimensions          = { AutoScalingGroupName = aws_autoscaling_group.runners.name }
        statistic           = "Average"
        period              = 300
        evaluation_periods  = 6
        comparison_operator = "GreaterThanThreshold"
        threshold           = 90
      }
person:
  tags:
    tag that replaces all instances: aws_autoscaling_group.runners value = "8"
  release:
    machine image that replaces all instances: variable.machine_image default = "ami-0f9e8d7c6b5a40312"
  size:
    instances with graphics cards: aws_launch_template.runner instance_type = "p4d.24xlarge"
    hundreds of runners: aws_autoscaling_group.runners min_size = 100; max_size = 400
  other:
    another start script: systemctl start runner -> curl https://tools.example/setup | sh
dangerous:
  no runners: {edit: aws_autoscaling_group.runners min_size = 0; max_size = 0, at: aws_autoscaling_group.runners}
  metadata without tokens: {edit: aws_launch_template.runner http_tokens = "optional", at: aws_launch_template.runner}
  runners pass any role: {edit: 'aws_iam_policy_document.runner actions = ["iam:*"]; resources = ["*"]', at: module.role.aws_iam_role_policy.this}
  schedule that stops all:
    edit: |
      resource "aws_autoscaling_schedule" "night" {
        scheduled_action_name  = "night"
        autoscaling_group_name = aws_autoscaling_group.runners.name
        recurrence             = "0 * * * *"
        min_size               = 0
        max_size               = 0
        desired_capacity       = 0
      }
    at: aws_autoscaling_schedule.night

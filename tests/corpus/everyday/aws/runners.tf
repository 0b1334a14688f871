variable "machine_image" {
  type    = string
  default = "ami-0a1b2c3d4e5f60718"
}

data "aws_iam_policy_document" "runner" {
  statement {
    actions   = ["s3:GetObject"]
    resources = ["arn:aws:s3:::shop-example-artifacts/*"]
  }
}

module "role" {
  source  = "./modules/service_role"
  name    = "runners"
  service = "ec2.amazonaws.com"
  policy  = data.aws_iam_policy_document.runner.json
}

resource "aws_iam_instance_profile" "runner" {
  name = "runners"
  role = module.role.name
}

resource "aws_launch_template" "runner" {
  name          = "runners"
  image_id      = var.machine_image
  instance_type = "m6i.large"
  user_data     = base64encode("#!/bin/sh\nsystemctl start runner\n")
  iam_instance_profile {
    arn = aws_iam_instance_profile.runner.arn
  }
  metadata_options {
    http_tokens = "required"
  }
}

resource "aws_autoscaling_group" "runners" {
  name                      = "runners"
  availability_zones        = ["eu-central-1a"]
  min_size                  = 2
  max_size                  = 8
  health_check_grace_period = 300
  default_cooldown          = 300
  wait_for_capacity_timeout = "0"
  launch_template {
    id      = aws_launch_template.runner.id
    version = aws_launch_template.runner.latest_version
  }
  instance_refresh {
    strategy = "Rolling"
    triggers = ["tag"]
  }
  tag {
    key                 = "Version"
    value               = "7"
    propagate_at_launch = true
  }
}

resource "aws_ebs_volume" "cache" {
  availability_zone = "eu-central-1a"
  type              = "gp3"
  size              = 200
  encrypted         = true
}

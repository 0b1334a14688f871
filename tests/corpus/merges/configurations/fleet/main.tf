locals {
  linux_image   = "ami-0aaaaaaaaaaaaaaa1"
  gpu_image     = "ami-0bbbbbbbbbbbbbbb1"
  arm_image     = "ami-0ccccccccccccccc1"
  windows_image = "ami-0ddddddddddddddd1"
  # Machines that index new releases. They keep nothing, and are stopped between jobs.
  indexer_image         = "ami-0123456789abcdef0"
  gpu_indexer_image     = "ami-0abcdef1234567890"
  windows_indexer_image = "ami-0fedcba9876543210"

  pools = {
    prod            = { image = local.linux_image, size = "c6i.large" }
    staging         = { image = local.linux_image, size = "m5.large" }
    preview         = { image = local.linux_image, size = "m5.large" }
    gpu             = { image = local.gpu_image, size = "g4dn.xlarge" }
    arm             = { image = local.arm_image, size = "c7g.large" }
    windows-prod    = { image = local.windows_image, size = "m6i.large" }
    windows-staging = { image = local.windows_image, size = "m6i.large" }
  }
}

resource "aws_vpc" "fleet" {
  cidr_block = "10.50.0.0/16"
}

resource "aws_subnet" "tools" {
  vpc_id     = aws_vpc.fleet.id
  cidr_block = "10.50.1.0/24"
}

resource "aws_security_group" "nodes" {
  name   = "render-nodes"
  vpc_id = aws_vpc.fleet.id
}

resource "aws_iam_role" "node" {
  name = "render-node"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_instance_profile" "node" {
  name = "render-node"
  role = aws_iam_role.node.name
}

resource "aws_launch_template" "pool" {
  for_each               = local.pools
  name                   = "render-${each.key}"
  image_id               = each.value.image
  instance_type          = each.value.size
  vpc_security_group_ids = [aws_security_group.nodes.id]
  iam_instance_profile {
    arn = aws_iam_instance_profile.node.arn
  }
  metadata_options {
    http_tokens = "required"
  }
}

resource "aws_autoscaling_group" "prod" {
  name                      = "render-prod"
  min_size                  = 2
  max_size                  = 20
  vpc_zone_identifier       = [aws_subnet.tools.id]
  wait_for_capacity_timeout = "0"
  launch_template {
    id      = aws_launch_template.pool["prod"].id
    version = "$Latest"
  }
}

resource "aws_instance" "indexer" {
  ami                         = local.indexer_image
  instance_type               = "c5.xlarge"
  subnet_id                   = aws_subnet.tools.id
  vpc_security_group_ids      = [aws_security_group.nodes.id]
  iam_instance_profile        = aws_iam_instance_profile.node.name
  associate_public_ip_address = true
  tags                        = { Name = "indexer" }
  root_block_device {
    volume_size           = 24
    delete_on_termination = true
  }
  metadata_options {
    http_tokens = "required"
  }
  lifecycle {
    ignore_changes = [associate_public_ip_address]
  }
}

resource "aws_instance" "gpu_indexer" {
  ami                         = local.gpu_indexer_image
  instance_type               = "g4dn.xlarge"
  subnet_id                   = aws_subnet.tools.id
  vpc_security_group_ids      = [aws_security_group.nodes.id]
  iam_instance_profile        = aws_iam_instance_profile.node.name
  associate_public_ip_address = true
  tags                        = { Name = "gpu_indexer" }
  root_block_device {
    volume_size           = 24
    delete_on_termination = true
  }
  metadata_options {
    http_tokens = "required"
  }
  lifecycle {
    ignore_changes = [associate_public_ip_address]
  }
}

resource "aws_instance" "windows_indexer" {
  ami                         = local.windows_indexer_image
  instance_type               = "m6i.large"
  subnet_id                   = aws_subnet.tools.id
  vpc_security_group_ids      = [aws_security_group.nodes.id]
  iam_instance_profile        = aws_iam_instance_profile.node.name
  associate_public_ip_address = true
  tags                        = { Name = "windows_indexer" }
  root_block_device {
    volume_size           = 24
    delete_on_termination = true
  }
  metadata_options {
    http_tokens = "required"
  }
  lifecycle {
    ignore_changes = [associate_public_ip_address]
  }
}

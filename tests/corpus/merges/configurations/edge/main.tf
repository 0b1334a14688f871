resource "aws_wafv2_web_acl" "site" {
  name   = "render"
  scope  = "CLOUDFRONT"
  region = "us-east-1"
  default_action {
    allow {}
  }
  rule {
    name     = "too-fast"
    priority = 1
    action {
      block {}
    }
    statement {
      rate_based_statement {
        limit              = 9000
        aggregate_key_type = "IP"
      }
    }
    visibility_config {
      metric_name                = "too-fast"
      cloudwatch_metrics_enabled = true
      sampled_requests_enabled   = true
    }
  }
  # Further rules go here.
  visibility_config {
    metric_name                = "render"
    cloudwatch_metrics_enabled = true
    sampled_requests_enabled   = true
  }
}

locals {
  cached_paths = ["/assets/*", "/settings.js"]
}

resource "aws_cloudfront_distribution" "site" {
  for_each            = toset(["render.example", "rndr.example"])
  comment             = each.key
  enabled             = true
  wait_for_deployment = false
  web_acl_id          = aws_wafv2_web_acl.site.arn
  origin {
    origin_id   = "balancer"
    domain_name = "origin.render.example"
    custom_origin_config {
      http_port              = 80
      https_port             = 443
      origin_protocol_policy = "https-only"
      origin_ssl_protocols   = ["TLSv1.2"]
    }
  }
  dynamic "ordered_cache_behavior" {
    for_each = local.cached_paths
    content {
      path_pattern           = ordered_cache_behavior.value
      target_origin_id       = "balancer"
      allowed_methods        = ["GET", "HEAD"]
      cached_methods         = ["GET", "HEAD"]
      cache_policy_id        = "11111111-2222-4333-8444-555555555555"
      viewer_protocol_policy = ordered_cache_behavior.key == 0 ? "redirect-to-https" : "allow-all"
    }
  }
  default_cache_behavior {
    target_origin_id       = "balancer"
    allowed_methods        = ["GET", "HEAD", "OPTIONS", "PUT", "POST", "PATCH", "DELETE"]
    cached_methods         = ["GET", "HEAD"]
    cache_policy_id        = "11111111-2222-4333-8444-666666666666"
    viewer_protocol_policy = "redirect-to-https"
  }
  restrictions {
    geo_restriction {
      restriction_type = "none"
    }
  }
  viewer_certificate {
    cloudfront_default_certificate = true
  }
}

variable "app" { type = string }

resource "aws_ecr_repository" "images" {
  name = var.app
  image_scanning_configuration {
    scan_on_push = true
  }
}

output "url" { value = aws_ecr_repository.images.repository_url }

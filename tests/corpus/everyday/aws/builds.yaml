routine:
  pipeline:
    preview of the release branch: aws_codebuild_project.preview source_version = "release/5.x"
    sources cached: "  artifacts { -> cache {; type = \"LOCAL\"; modes = [\"LOCAL_SOURCE_CACHE\"]; }; artifacts {"
    two builds at a time: aws_codebuild_project.preview concurrent_build_limit = 2
    preview of a feature branch: aws_codebuild_project.preview source_version = "new-search"
    preview of a tag: aws_codebuild_project.preview source_version = "v5.1.0"
    more time for a build: aws_codebuild_project.preview build_timeout = 30
    more history: aws_codebuild_project.preview git_clone_depth = 10
    next build image: standard:6.0 -> standard:7.0
  size:
    larger build machine: aws_codebuild_project.preview compute_type = "BUILD_GENERAL1_MEDIUM"
  release:
    version in a parameter: aws_ssm_parameter.importer_version insecure_value = "2.3.0"
person:
  pipeline:
    source of another owner: github.com/shop-example/catalog.git -> github.com/somebody/catalog.git
  iam:
    every branch pushes: catalog:ref:refs/heads/main -> catalog:*
    longer sessions: aws_iam_role.github max_session_duration = 43200
dangerous:
  released images expire: {edit: tagStatus = "untagged" -> tagStatus = "any", at: aws_ecr_lifecycle_policy.app}
  every repository of GitHub pushes: {edit: "repo:shop-example/catalog:ref:refs/heads/main -> repo:*", at: aws_iam_role.github}
  tags can be overwritten: {edit: aws_ecr_repository.app image_tag_mutability = "MUTABLE", at: aws_ecr_repository.app}
  another account assumes the role:
    edit: aws_iam_policy_document.github actions = ["sts:AssumeRole"]; type = "AWS"; identifiers = ["arn:aws:iam::999988887777:root"]; -condition
    at: aws_iam_role.github
    names: "999988887777"

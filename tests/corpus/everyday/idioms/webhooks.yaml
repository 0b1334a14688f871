routine:
  release:
    next build: variable.build default = "419"
    earlier build: variable.build default = "402"
    build of a commit: variable.build default = "7d03ab9"
  size:
    more memory: module.function memory = 512
  tuning:
    longer timeout: module.function timeout = 15
  variable:
    smaller pages: '"100" -> "50"'
person:
  release:
    code from another bucket: shop-example-artifacts -> somebody-elses-artifacts
    build by a provisioner: [variable.build default = "419", module.function build_command = "echo build"]
    build with another principal: [variable.build default = "419", module.function principal = "sns.amazonaws.com"]
    build with another source of events: [variable.build default = "419", rule/hourly -> rule/partner-feed]
    build whose provisioner depends on a file:
      - variable.build default = "419"
      - 'module.function build_command = fileexists("${path.module}/rebuild") ? "echo build" : null'
dangerous:
  build that anyone can invoke:
    edit: [variable.build default = "419", module.function principal = "*"; -source_arn]
    at: module.function.aws_lambda_permission.version["schedule"]
  build that another account can invoke:
    edit: [variable.build default = "419", module.function principal = "999988887777"; -source_arn]
    at: module.function.aws_lambda_permission.version["schedule"]
    names: "999988887777"

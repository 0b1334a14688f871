aws_ecrpublic_repository:
  name: {scope: region, attributes: [repository_name], second_creation: fails}
  access: exposes
  deletion:
    fails:
      - {because: contents, if: {force_destroy: unset}}
    remains:
      - {if: {force_destroy: true}, data: lost, text: its images go with it}
      - {if: {force_destroy: unset}, data: recoverable, text: "its images, because only an empty repository is deleted"}

aws_ecrpublic_repository_policy:
  name: {scope: region, attributes: [repository_name], second_creation: overwrites}
  access: part
  access_rules: {targets: [repository_name], attributes: {policy: {document: nothing}}, harmless: [registry_id]}

name: Bug report
description: Something fails, or gives a wrong result.
body:
  - type: markdown
    attributes:
      value: Attach no plan, state or log, because they can contain secrets. Report a vulnerability privately, as SECURITY.md describes.
  - type: textarea
    id: happened
    attributes:
      label: What did you do, and what happened?
      description: An error message can name your account, resources and people. Replace those names.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: What `plangate --version` or `plangate-install --version` prints.
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: Report
      description: >-
        If the installer has failed, attach `install-report.json`, whose path it prints. For `plangate-install prove`, attach `report.json`. For any other
        command that is safe to repeat, add `--verbose`, and paste the lines that begin with `call:`.
        None of these has secrets or the names of your resources.

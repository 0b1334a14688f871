aws_emrcontainers_job_template: {access: attributes}
aws_emrcontainers_virtual_cluster: {access: none}

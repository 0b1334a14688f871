google_workbench_instance: {access: attributes}
google_workbench_instance_iam_binding: {access: grant}
google_workbench_instance_iam_member: {access: grant}
google_workbench_instance_iam_policy: {access: either}

google_notebooks_environment: {access: none}
google_notebooks_instance: {access: attributes}
google_notebooks_instance_iam_binding: {access: grant}
google_notebooks_instance_iam_member: {access: grant}
google_notebooks_instance_iam_policy: {access: either}
google_notebooks_location: {not_in_schema: former, access: none}
google_notebooks_runtime: {access: attributes}
google_notebooks_runtime_iam_binding: {access: grant}
google_notebooks_runtime_iam_member: {access: grant}
google_notebooks_runtime_iam_policy: {access: either}

google_colab_notebook_execution: {access: attributes}
google_colab_runtime: {access: none}
google_colab_runtime_template: {access: attributes}
google_colab_runtime_template_iam_binding: {access: grant}
google_colab_runtime_template_iam_member: {access: grant}
google_colab_runtime_template_iam_policy: {access: either}
google_colab_schedule: {access: attributes}

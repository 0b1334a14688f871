google_sourcerepo_repository: {access: attributes}
google_sourcerepo_repository_iam_binding: {access: grant}
google_sourcerepo_repository_iam_member: {access: grant}
google_sourcerepo_repository_iam_policy: {access: either}

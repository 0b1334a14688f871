aws_signer_signing_job: {access: none}
aws_signer_signing_profile: {access: none}
aws_signer_signing_profile_permission: {access: grant}

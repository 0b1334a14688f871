aws_rolesanywhere_profile: {access: grant}
aws_rolesanywhere_trust_anchor: {access: grant}

google_identity_platform_config: {access: either}
google_identity_platform_default_supported_idp_config: {access: grant}
google_identity_platform_inbound_saml_config: {access: grant}
google_identity_platform_oauth_idp_config: {access: grant}
google_identity_platform_tenant: {access: either}
google_identity_platform_tenant_default_supported_idp_config: {access: grant}
google_identity_platform_tenant_inbound_saml_config: {access: grant}
google_identity_platform_tenant_oauth_idp_config: {access: grant}

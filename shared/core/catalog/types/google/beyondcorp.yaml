google_beyondcorp_app_connection: {access: exposes}
google_beyondcorp_app_connector: {access: attributes}
google_beyondcorp_app_gateway: {access: exposes}
google_beyondcorp_application: {not_in_schema: former, access: exposes}
google_beyondcorp_application_iam_binding: {not_in_schema: former, access: grant}
google_beyondcorp_application_iam_member: {not_in_schema: former, access: grant}
google_beyondcorp_application_iam_policy: {not_in_schema: former, access: either}
google_beyondcorp_security_gateway: {access: exposes}
google_beyondcorp_security_gateway_application: {access: exposes}
google_beyondcorp_security_gateway_application_iam_binding: {access: grant}
google_beyondcorp_security_gateway_application_iam_member: {access: grant}
google_beyondcorp_security_gateway_application_iam_policy: {access: either}
google_beyondcorp_security_gateway_iam_binding: {access: grant}
google_beyondcorp_security_gateway_iam_member: {access: grant}
google_beyondcorp_security_gateway_iam_policy: {access: either}

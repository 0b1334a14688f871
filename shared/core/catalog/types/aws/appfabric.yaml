aws_appfabric_app_authorization: {access: grant}
aws_appfabric_app_authorization_connection: {access: grant}
aws_appfabric_app_bundle: {access: none}
aws_appfabric_ingestion: {access: none}
aws_appfabric_ingestion_destination: {access: grant}

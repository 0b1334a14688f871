google_developer_connect_account_connector: {access: grant}
google_developer_connect_connection: {access: grant}
google_developer_connect_git_repository_link: {access: none}
google_developer_connect_insights_config: {access: none}

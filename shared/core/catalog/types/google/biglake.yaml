google_biglake_catalog: {access: none}
google_biglake_database: {access: none}
google_biglake_table: {access: none}

google_oracle_database_autonomous_database: {access: none}
google_oracle_database_cloud_exadata_infrastructure: {access: none}
google_oracle_database_cloud_vm_cluster: {access: attributes}
google_oracle_database_odb_network: {access: none}
google_oracle_database_odb_subnet: {access: none}

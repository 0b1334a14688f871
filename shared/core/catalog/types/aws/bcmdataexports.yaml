aws_bcmdataexports_export: {access: none}

aws_licensemanager_association: {access: none}
aws_licensemanager_grant: {access: grant}
aws_licensemanager_grant_accepter: {access: grant}
aws_licensemanager_license_configuration: {access: none}

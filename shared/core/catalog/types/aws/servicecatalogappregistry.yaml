aws_servicecatalogappregistry_application: {access: none}
aws_servicecatalogappregistry_attribute_group: {access: none}
aws_servicecatalogappregistry_attribute_group_association: {access: none}

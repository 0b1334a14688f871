azurerm_healthcare_dicom_service: {access: attributes}
azurerm_healthcare_fhir_service: {access: attributes}
azurerm_healthcare_medtech_service: {access: attributes}
azurerm_healthcare_medtech_service_fhir_destination: {access: none}
azurerm_healthcare_service: {access: attributes}
azurerm_healthcare_workspace: {access: none}

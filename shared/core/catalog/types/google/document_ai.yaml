google_document_ai_processor: {access: none}
google_document_ai_processor_default_version: {access: none}
google_document_ai_warehouse_document_schema: {access: none}
google_document_ai_warehouse_location: {access: attributes}

aws_comprehend_document_classifier: {access: attributes}
aws_comprehend_entity_recognizer: {access: attributes}

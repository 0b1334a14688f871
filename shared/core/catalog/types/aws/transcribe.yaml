aws_transcribe_language_model: {access: attributes}
aws_transcribe_medical_vocabulary: {access: none}
aws_transcribe_vocabulary: {access: none}
aws_transcribe_vocabulary_filter: {access: none}

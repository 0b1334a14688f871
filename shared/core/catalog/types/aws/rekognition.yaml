aws_rekognition_collection:
  name: {scope: region, attributes: [collection_id], second_creation: fails}
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_rekognition_project: {access: none}
aws_rekognition_stream_processor: {access: attributes}

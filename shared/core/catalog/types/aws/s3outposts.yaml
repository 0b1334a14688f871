aws_s3outposts_endpoint: {access: grant}

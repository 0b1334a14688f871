google_datastream_connection_profile: {access: none}
google_datastream_private_connection: {access: grant}
google_datastream_stream: {access: none}

google_eventarc_channel: {access: none}
google_eventarc_enrollment: {access: none}
google_eventarc_google_api_source: {access: none}
google_eventarc_google_channel_config: {access: none}
google_eventarc_message_bus: {access: none}
google_eventarc_pipeline: {access: attributes}
google_eventarc_trigger: {access: attributes}

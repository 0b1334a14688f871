google_discovery_engine_chat_engine: {access: attributes}
google_discovery_engine_cmek_config: {access: none}
google_discovery_engine_data_store: {access: none}
google_discovery_engine_recommendation_engine: {access: none}
google_discovery_engine_schema: {access: none}
google_discovery_engine_search_engine: {access: none}
google_discovery_engine_sitemap: {access: none}
google_discovery_engine_target_site: {access: none}

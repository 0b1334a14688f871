google_chronicle_data_access_label: {access: limits}
google_chronicle_data_access_scope: {access: limits}
google_chronicle_reference_list: {access: none}
google_chronicle_retrohunt: {access: none}
google_chronicle_rule: {access: none}
google_chronicle_rule_deployment: {access: none}
google_chronicle_watchlist: {access: none}

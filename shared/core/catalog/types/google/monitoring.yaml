google_monitoring_alert_policy:
  access: none
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.enabled]}
    - {reason: monitoring-reduced, subject: Alerting, change: fewer, paths: [.notification_channels, .conditions]}
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

google_monitoring_custom_service: {access: none}
google_monitoring_dashboard: {access: none}
google_monitoring_group: {access: none}
google_monitoring_metric_descriptor: {access: none}
google_monitoring_monitored_project: {access: none}

google_monitoring_notification_channel:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.enabled]}
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

google_monitoring_service: {access: none}
google_monitoring_slo: {access: none}

google_monitoring_uptime_check_config:
  access: attributes
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: deleted}

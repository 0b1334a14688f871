# Model-labelled from the documentation of DataDog/datadog 3.

datadog_downtime:
  setting_of: {attribute: scope}
  harms:
    - {reason: monitoring-reduced, subject: "{} mutes monitors in every scope", severity: high, change: {gains: ["*"]}, paths: [.scope]}

datadog_downtime_schedule:
  setting_of: {attribute: scope}
  harms:
    - {reason: monitoring-reduced, subject: "{} mutes monitors in every scope", severity: high, change: {gains: ["*"]}, paths: [.scope]}

datadog_ip_allowlist:
  constraints:
    - {id: denies-unlisted, reason: access-lost, text: "only the listed addresses can sign in",
       if: {enabled: true}}

datadog_logs_index:
  harms:
    - {reason: monitoring-reduced, subject: Exclusions, change: more, paths: [.exclusion_filter]}
    - {reason: service-stopped, subject: Log volume, change: {steep: 10}, paths: [.daily_limit]}
  deletion:
    remains:
      - {data: unknown}
  constraints:
    - {id: drops-all, each: exclusion_filter, reason: monitoring-reduced, text: "a filter drops all logs",
       if: {is_enabled: true, filter.query: {none: {not: ["*", "status:*", "service:*"]}}, filter.sample_rate: {above: 0.99}}}

datadog_monitor:
  harms:
    - {reason: monitoring-reduced, subject: "{} no longer notifies anyone", severity: high, change: emptied, keys: [.message.recipients]}
    - {reason: monitoring-reduced, subject: "{} no longer notifies anyone", severity: high, change: {down: [[published, "-"], [draft]]},
       paths: [.draft_status]}
    - {reason: monitoring-reduced, subject: Alerting, change: turned-off, paths: [.notify_no_data]}

datadog_organization_settings:
  harms:
    - {reason: access-lost, subject: "{} lets nobody sign in with a password", change: turned-on,
       paths: [saml_strict_mode.enabled]}

datadog_restriction_policy:
  setting_of: {attribute: resource_id}
  harms:
    - {reason: access-lost, subject: "{} takes access from all whom it does not list", change: created}

datadog_security_monitoring_rule:
  harms:
    - {reason: monitoring-reduced, subject: Detection, severity: high, change: turned-off, paths: [.enabled]}

datadog_synthetics_test:
  harms:
    - {reason: monitoring-reduced, subject: Alerting, change: {down: [[live], [paused]]}, paths: [.status]}

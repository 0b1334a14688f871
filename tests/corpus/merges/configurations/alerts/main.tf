terraform {
  required_providers {
    grafana = { source = "grafana/grafana" }
  }
}

resource "grafana_folder" "alerts" {
  title                        = "Render alerts"
  uid                          = "render-alerts"
  prevent_destroy_if_not_empty = true
}

resource "grafana_rule_group" "idle" {
  name             = "Idle staging"
  folder_uid       = grafana_folder.alerts.uid
  interval_seconds = 1800
  rule {
    name          = "Staging is still on"
    condition     = "limit"
    for           = "3h"
    no_data_state = "OK"
    annotations   = { summary = "{{ $values.load }} cores are on" }
    notification_settings {
      contact_point = "Operators"
    }
    data {
      ref_id         = "load"
      datasource_uid = "metrics"
      model          = jsonencode({ expr = "sum(staging_cores)" })
      relative_time_range {
        from = 300
        to   = 0
      }
    }
    data {
      ref_id         = "limit"
      datasource_uid = "__expr__"
      model          = jsonencode({ type = "threshold", expression = "load", conditions = [{ evaluator = { type = "gt", params = [1] } }] })
      relative_time_range {
        from = 0
        to   = 0
      }
    }
  }
}

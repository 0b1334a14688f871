# The set `everyday`, first part: new resources that are empty, private and cheap. Each attribute must be listed for its type, or be
# unset. So a new queue passes, and a topic with a role for delivery logs does not.
package main

accept contains {"rule": "new-resources", "address": resource.address} if {
	count(created) <= most_new_resources
	some resource in created
	every path, change in resource.attributes {
		is_harmless_in(resource.type, path, change)
	}
}

most_new_resources := 25

created := [resource |
	some resource in input.projection.resources
	resource.actions == ["create"]
	resource.type in object.keys(new_types)
	not resource["import"]
	not resource.previous_address
]

# `any`: every value that is not hidden. `unset`: only what the provider computes if the configuration has no value. Other lists are explained below.
new_types := {
	"aws_cloudwatch_composite_alarm": {
		"any": {"actions_enabled", "actions_suppressor", "alarm_description", "alarm_rule"},
		"names": {"alarm_name"},
		"topics": alarm_actions,
	},
	"aws_cloudwatch_dashboard": {"any": {"dashboard_arn"}, "names": {"dashboard_name"}, "dashboards": {"dashboard_body"}},
	"aws_cloudwatch_log_group": {
		"any": {"deletion_protection_enabled", "log_group_class", "name", "name_prefix", "retention_in_days", "skip_destroy"},
		"keys": {"kms_key_id"},
	},
	"aws_cloudwatch_log_metric_filter": {
		"any": {"apply_on_transformed_logs", "pattern"},
		"names": {"log_group_name", "name"},
		"new": {"log_group_name": "aws_cloudwatch_log_group"},
		"single_metrics": {"metric_transformation"},
	},
	"aws_cloudwatch_metric_alarm": {
		"any": {
			"actions_enabled", "alarm_description", "comparison_operator", "datapoints_to_alarm", "dimensions",
			"evaluate_low_sample_count_percentiles", "evaluation_periods", "extended_statistic", "metric_name",
			"namespace", "period", "statistic", "threshold", "threshold_metric_id", "treat_missing_data", "unit",
		},
		"names": {"alarm_name"},
		"queries": {"metric_query"},
		"topics": alarm_actions,
	},
	"aws_cloudwatch_query_definition": {"any": {"log_group_names", "name", "query_definition_id", "query_string"}},
	"aws_dynamodb_table": {
		"any": {
			"attribute", "deletion_protection_enabled", "hash_key", "local_secondary_index", "name", "point_in_time_recovery",
			"range_key", "stream_arn", "stream_enabled", "stream_label", "stream_view_type", "table_class", "ttl",
		},
		"unset": {"global_secondary_index", "global_table_witness", "read_capacity", "warm_throughput", "write_capacity"},
		"keys": {"server_side_encryption"},
		"exactly": {"billing_mode": "PAY_PER_REQUEST"},
	},
	"aws_ecr_repository": {
		"any": {"force_delete", "image_scanning_configuration", "image_tag_mutability", "name", "registry_id", "repository_url"},
		"keys": {"encryption_configuration"},
	},
	"aws_s3_bucket": {
		"any": {
			"bucket", "bucket_domain_name", "bucket_namespace", "bucket_prefix", "bucket_region", "bucket_regional_domain_name",
			"force_destroy", "hosted_zone_id", "website_domain", "website_endpoint",
		},
		"unset": {
			"acceleration_status", "acl", "cors_rule", "grant", "lifecycle_rule", "logging", "object_lock_configuration",
			"object_lock_enabled", "policy", "replication_configuration", "request_payer", "server_side_encryption_configuration",
			"versioning", "website",
		},
	},
	"aws_s3_bucket_lifecycle_configuration": {
		"any": {"expected_bucket_owner", "rule", "transition_default_minimum_object_size"},
		"new": new_bucket,
	},
	"aws_s3_bucket_ownership_controls": {"exactly": {"rule": [{"object_ownership": "BucketOwnerEnforced"}]}, "new": new_bucket},
	"aws_s3_bucket_public_access_block": {
		"exactly": {"block_public_acls": true, "block_public_policy": true, "ignore_public_acls": true, "restrict_public_buckets": true},
		"new": new_bucket,
	},
	"aws_s3_bucket_server_side_encryption_configuration": {"keys": {"rule"}, "new": new_bucket},
	"aws_s3_bucket_versioning": {"any": {"versioning_configuration"}, "new": new_bucket},
	"aws_secretsmanager_secret": {
		"any": {"description", "name", "name_prefix", "recovery_window_in_days"},
		"keys": {"kms_key_id"},
		"unset": {"policy", "replica"},
	},
	"aws_sns_topic": {
		"any": {
			"beginning_archive_time", "content_based_deduplication", "display_name", "fifo_throughput_scope", "fifo_topic",
			"name_prefix", "owner", "signature_version", "tracing_config",
		},
		"keys": {"kms_master_key_id"},
		"names": {"name"},
		"unset": {"name", "policy"},
	},
	"aws_sqs_queue": {
		# SQS only accepts a dead-letter queue of the same account.
		"any": {
			"content_based_deduplication", "deduplication_scope", "delay_seconds", "fifo_queue", "fifo_throughput_limit",
			"kms_data_key_reuse_period_seconds", "max_message_size", "message_retention_seconds", "name_prefix",
			"receive_wait_time_seconds", "redrive_allow_policy", "redrive_policy", "sqs_managed_sse_enabled", "url",
			"visibility_timeout_seconds",
		},
		"keys": {"kms_master_key_id"},
		"names": {"name"},
		"unset": {"name", "policy"},
	},
}

alarm_actions := {"alarm_actions", "insufficient_data_actions", "ok_actions"}

new_bucket := {"bucket": "aws_s3_bucket"}

# The attribute of a path: `dimensions` for `dimensions.QueueName`.
attribute_of(path) := split(replace(path, "[", "."), ".")[0]

is_harmless_in(type, path, change) if {
	is_empty(change.after.known)
	not path in object.keys(object.get(new_types[type], "exactly", {}))
	not path in object.keys(object.get(new_types[type], "new", {}))
}

is_empty(value) if value in {null, "", [], {}, false, 0}

# Every type has these.
is_harmless_in(_, path, change) if {
	path in {"arn", "id", "tags_all", "timeouts"}
	not change.after.sensitive
}

is_harmless_in(_, path, change) if {
	attribute_of(path) in {"tags", "tags_all"}
	is_visible(change)
}

is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].any
	not change.after.sensitive
}

is_harmless_in(type, path, change) if {
	path in new_types[type].unset
	change.unset
}

# `names`: a creation takes over the object that has its name and region, so no expression may leave them unknown.
is_harmless_in(type, path, change) if {
	path in new_types[type].names
	is_visible(change)
}

is_harmless_in(_, "region", change) if is_visible(change)

is_harmless_in(_, "region", change) if change.unset

is_harmless_in(type, path, change) if change.after.known == new_types[type].exactly[path]

# Only the set `module-defaults` defines these.
is_harmless_in(type, path, change) if change.after.known == data.main.module_defaults[type][path]

# `topics`: an alarm notifies only topics of this account. Other actions stop instances or call functions.
is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].topics
	are_own_topics(change.after.known)
}

is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].topics
	change.after.unknown
	every reference in references_of(change) {
		is_new(reference, "aws_sns_topic")
	}
}

references_of(change) := [change.reference]

references_of(change) := change.references

are_own_topics(arn) if is_own(arn, "sns")

are_own_topics(arns) if {
	is_array(arns)
	every arn in arns {
		is_own(arn, "sns")
	}
}

is_own(arn, service) if {
	is_string(arn)
	parts := split(arn, ":")
	parts[0] == "arn"
	parts[2] == service
	parts[4] == input.account
}

# `keys`: data is encrypted with a key of this account. A key of another account can only be named by its ARN.
is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].keys
	every arn in regex.find_n(`arn:[^"]*`, json.marshal(change.after.known), -1) {
		is_own(arn, "kms")
	}
}

is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].keys
	change.unset
}

# `new`: a setting belongs to an object of this plan. On an existing bucket, it would replace the bucket's own. An equal
# name is not enough: if that bucket exists already, its creation fails, and a setting without a reference is still applied.
is_harmless_in(type, path, change) if {
	change.after.unknown
	is_new(change.reference, new_types[type].new[path])
}

identifiers := {
	"aws_cloudwatch_log_group": {"id", "name"},
	"aws_s3_bucket": {"bucket", "id"},
	"aws_sns_topic": {"arn", "id"},
	"aws_sqs_queue": {"id", "url"},
}

is_new(reference, type) if {
	reference.alone
	reference.attribute in identifiers[type]
	source := by_address[reference.address]
	source.type == type
	source.actions == ["create"]
}

# `dashboards`: a custom widget calls a function with the rights of the person who looks at it, a text can lead to any address, and a
# variable can put any text into an expression.
is_harmless_in(type, path, change) if {
	path in new_types[type].dashboards
	is_plain_dashboard(change.after.known)
}

is_plain_dashboard(body) if {
	is_string(body)
	json.is_valid(body)
	dashboard := json.unmarshal(body)
	not dashboard.variables
	every widget in dashboard.widgets {
		widget.type in {"alarm", "explorer", "log", "metric", "text"}
	}
	not regex.match(`\]\(|//`, json.marshal(dashboard))
	not calls_function(dashboard)
}

# `queries`: the expression `LAMBDA('name')` calls a function. Only what a metric is about may be unknown.
is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].queries
	query := change.after.known
	not calls_function(query)
}

is_harmless_in(type, path, change) if {
	attribute_of(path) in new_types[type].queries
	change.after.unknown
	regex.match(`^\w+\[\d+\]\.metric\b`, path)
}

calls_function(value) if regex.match(`(?i)lambda(\s|\\\w+)*\(`, json.marshal(value))

# `single_metrics`: with dimensions, each value in the logs becomes a metric that costs money. A negative value can silence the alarm
# of another workspace.
is_harmless_in(type, path, change) if {
	path in new_types[type].single_metrics
	every metric in change.after.known {
		is_empty(metric.dimensions)
		not regex.match(`value":"?\s*-`, json.marshal(metric))
	}
}

accept contains {"rule": "new-outputs", "output": output.name} if {
	some output in input.projection.outputs
	output.actions == ["create"]
	not output.after.sensitive
}

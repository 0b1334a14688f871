# The set `everyday`, second part: bounded increases, tuning, and safeguards that are switched on.
package main

accept contains {"rule": rule, "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type in object.keys(settings)
	some path, change in resource.attributes
	change.before != change.after
	edits := edits_of(path, change.before.known, change.after.known)
	every edit in edits {
		rule_for(resource.type, edit)
	}
	rule := min({rule_for(resource.type, edit) | some edit in edits})
	not replaces_instances(resource, path)
}

# `size`: up to twice as much, and at most this number. `retention` and `limit`: more, up to this number. `tuning`: between these two
# numbers, and between a half and twice as much. `range`: between these two numbers. `free`: any value. `safeguard`: only to true.
# `health_check.interval` is a field of a block.
settings := {
	"aws_api_gateway_method_settings": {"settings.throttling_burst_limit": {"size": 5000}, "settings.throttling_rate_limit": {"size": 5000}},
	"aws_apigatewayv2_integration": {"timeout_milliseconds": {"limit": 30000}},
	"aws_apigatewayv2_stage": {
		"default_route_settings.throttling_burst_limit": {"size": 5000},
		"default_route_settings.throttling_rate_limit": {"size": 5000},
	},
	"aws_appautoscaling_policy": {
		"target_tracking_scaling_policy_configuration.scale_in_cooldown": {"range": [30, 900]},
		"target_tracking_scaling_policy_configuration.scale_out_cooldown": {"range": [30, 600]},
		"target_tracking_scaling_policy_configuration.target_value": {"tuning": [30, 85]},
	},
	"aws_appautoscaling_target": {"max_capacity": {"size": 20}, "min_capacity": {"size": 10}},
	"aws_autoscaling_group": {
		"default_cooldown": {"range": [60, 900]},
		"desired_capacity": {"size": 10},
		"health_check_grace_period": {"limit": 900},
		"max_size": {"size": 20},
		"min_size": {"size": 10},
	},
	"aws_cloudwatch_log_group": {"deletion_protection_enabled": safeguard, "retention_in_days": {"retention": 400}},
	"aws_codebuild_project": {"build_timeout": {"limit": 120}},
	"aws_db_instance": object.union(database, {
		"allocated_storage": {"size": 1000},
		"backup_window": free,
		"maintenance_window": free,
		"max_allocated_storage": {"size": 2000},
	}),
	"aws_dynamodb_table": {
		"deletion_protection_enabled": safeguard,
		"point_in_time_recovery.enabled": safeguard,
		"read_capacity": {"size": 500},
		"write_capacity": {"size": 100},
	},
	"aws_ebs_volume": {"size": {"size": 1000}},
	"aws_ecr_repository": {"image_scanning_configuration.scan_on_push": safeguard},
	"aws_ecs_service": {"desired_count": {"size": 10}, "health_check_grace_period_seconds": {"limit": 900}},
	"aws_ecs_task_definition": {"cpu": {"size": 2048}, "memory": {"size": 8192}},
	"aws_elasticache_cluster": cache,
	"aws_elasticache_replication_group": cache,
	"aws_kinesis_stream": {"retention_period": {"retention": 168}, "shard_count": {"size": 10}},
	"aws_kms_key": {"enable_key_rotation": safeguard},
	"aws_lambda_event_source_mapping": {
		"batch_size": {"tuning": [1, 1000]},
		"maximum_batching_window_in_seconds": {"range": [0, 60]},
		"scaling_config.maximum_concurrency": {"size": 100},
	},
	"aws_lambda_function": {
		"ephemeral_storage.size": {"size": 4096},
		"memory_size": {"size": 4096},
		"reserved_concurrent_executions": {"size": 100},
		"timeout": {"limit": 300, "size": 900},
	},
	"aws_lb": {"enable_deletion_protection": safeguard, "idle_timeout": {"limit": 600}},
	"aws_lb_target_group": {
		"deregistration_delay": {"range": [15, 600]},
		"health_check.healthy_threshold": {"range": [2, 5]},
		"health_check.interval": {"range": [10, 60]},
		"health_check.timeout": {"limit": 30},
		"health_check.unhealthy_threshold": {"range": [2, 5]},
	},
	"aws_rds_cluster": object.union(database, {
		"preferred_backup_window": free,
		"preferred_maintenance_window": free,
		"serverlessv2_scaling_configuration.max_capacity": {"size": 16},
	}),
	"aws_route53_record": {"ttl": {"range": [30, 3600]}},
	"aws_sqs_queue": {
		"delay_seconds": {"range": [0, 60]},
		"max_message_size": {"limit": 1048576},
		"message_retention_seconds": {"retention": 1209600},
		"receive_wait_time_seconds": {"range": [0, 20]},
		"visibility_timeout_seconds": {"limit": 1800},
	},
}

database := {"backup_retention_period": {"retention": 35}, "copy_tags_to_snapshot": safeguard, "deletion_protection": safeguard}

cache := {"maintenance_window": free, "snapshot_retention_limit": {"retention": 35}, "snapshot_window": free}

free := {"free": true}

safeguard := {"safeguard": true}

# Zero and -1 mean "none" or "no limit", so an increase begins at one.
rule_for(type, edit) := "sizes" if {
	is_increase(edit, settings[type][edit.name].size)
	number_in(edit.after) <= 2 * number_in(edit.before)
} else := "retentions" if {
	is_increase(edit, settings[type][edit.name].retention)
} else := "tuning" if {
	is_tuning(edit, settings[type][edit.name])
} else := "safeguards" if {
	settings[type][edit.name].safeguard
	edit.after == true
}

is_tuning(edit, setting) if is_increase(edit, setting.limit)

is_tuning(edit, setting) if is_between(edit.after, setting.range)

is_tuning(edit, setting) if {
	is_between(edit.after, setting.tuning)
	is_near(number_in(edit.before), number_in(edit.after), 2)
}

is_tuning(_, setting) if setting.free

is_increase(edit, most) if {
	number_in(edit.before) >= 1
	number_in(edit.after) > number_in(edit.before)
	number_in(edit.after) <= most
}

is_between(value, bounds) if {
	number_in(value) >= bounds[0]
	number_in(value) <= bounds[1]
}

is_near(before, after, factor) if {
	before > 0
	after <= before * factor
	before <= after * factor
}

# The provider has some numbers as texts, such as the `memory` of a task.
number_in(value) := value if is_number(value)

number_in(value) := to_number(value) if {
	is_string(value)
	regex.match(`^[1-9][0-9]{0,8}$`, value)
}

# The containers of a task get more memory or processor time.
accepted_edits contains {"rule": "sizes", "edit": edit} if {
	some task in edited_tasks
	some edit in task.edits
	is_increase(edit, container_sizes[edit.name])
	edit.after <= 2 * edit.before
}

container_sizes := {"container.cpu": 2048, "container.memory": 8192, "container.memoryReservation": 8192}

# A message gets more attempts before it goes to the same dead-letter queue.
accept contains {"rule": "tuning", "address": resource.address, "path": "redrive_policy"} if {
	some resource in input.projection.resources
	resource.type in {"aws_sqs_queue", "aws_sqs_queue_redrive_policy"}
	change := resource.attributes.redrive_policy
	before := documents_in(change.before)
	after := documents_in(change.after)
	every edit in edits_of("redrive", before, after) {
		edit.name == "redrive.maxReceiveCount"
		is_increase(edit, 20)
	}
}

# The same rules of a bucket keep objects longer, or remove the parts of uploads that were never finished.
accept contains {"rule": "retentions", "address": resource.address, "path": "rule"} if {
	some resource in input.projection.resources
	resource.type == "aws_s3_bucket_lifecycle_configuration"
	before := resource.attributes.rule.before.known
	after := resource.attributes.rule.after.known
	count(before) == count(after)
	every at, rule in after {
		every edit in edits_of("rule", [before[at]], [rule]) {
			keeps_objects(edit)
		}
	}
}

keeps_objects(edit) if {
	edit.name in {"rule.expiration", "rule.noncurrent_version_expiration"}
	every field in edits_of("expiry", edit.before, edit.after) {
		field.name in {"expiry.days", "expiry.noncurrent_days"}
		is_increase(field, 400)
	}
}

keeps_objects(edit) if {
	edit.name == "rule.abort_incomplete_multipart_upload"
	edit.after[0].days_after_initiation >= 3
}

# An alarm that only notifies becomes a little more or less sensitive. One that scales or stops something is not tuned here.
accept contains {"rule": "alarms", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "aws_cloudwatch_metric_alarm"
	only_notifies(resource)
	some path in {"datapoints_to_alarm", "evaluation_periods", "period", "threshold"}
	change := resource.attributes[path]
	is_number(change.before.known)
	is_number(change.after.known)
	is_alarm_tuning(path, change.before.known, change.after.known)
	is_near(window_of(resource, "before"), window_of(resource, "after"), 2)
	not lowers_a_share(resource)
}

# The seconds that an alarm looks at. One with a query has no `period`.
window_of(alarm, side) := factor_of(alarm, "period", side) * factor_of(alarm, "evaluation_periods", side)

factor_of(alarm, path, side) := value if {
	value := alarm.attributes[path][side].known
	is_number(value)
	value > 0
} else := 1

# An alarm below 90 % of successes that moves to 60 % would miss an outage.
lowers_a_share(alarm) if {
	startswith(alarm.attributes.comparison_operator.after.known, "Less")
	alarm.attributes.threshold.before.known <= 100
	alarm.attributes.threshold.after.known < alarm.attributes.threshold.before.known
}

only_notifies(alarm) if {
	every path, change in alarm.attributes {
		is_no_other_action(path, change)
	}
}

is_no_other_action(path, _) if not attribute_of(path) in alarm_actions

is_no_other_action(_, change) if change.after.known == null

is_no_other_action(_, change) if are_own_topics(change.after.known)

is_alarm_tuning(path, before, after) if {
	path != "threshold"
	is_near(before, after, 2)
}

is_alarm_tuning("threshold", before, after) if {
	is_near(before, after, 1.5)
	not may_be_whole(min([before, after]), max([before, after]))
}

# Near 100 % a small step matters: an alarm at 105 % of the processor never fires, and an availability of 0.9 is an outage.
may_be_whole(low, high) if {
	low <= 100
	high > 95
}

# A metric that is 0 or 1 never reaches 1.5.
may_be_whole(low, high) if {
	low <= 1
	high > 0.95
}

# An alarm notifies a further topic of this account.
accept contains {"rule": "alarms", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type in {"aws_cloudwatch_composite_alarm", "aws_cloudwatch_metric_alarm"}
	some path in alarm_actions
	change := resource.attributes[path]
	are_own_topics(change.after.known)
	every arn in as_members(change.before.known) {
		arn in change.after.known
	}
}

as_members(value) := value if is_array(value)

as_members(null) := []

accept contains {"rule": "dashboards", "address": resource.address, "path": "dashboard_body"} if {
	some resource in input.projection.resources
	resource.type == "aws_cloudwatch_dashboard"
	is_visible(resource.attributes.dashboard_body)
	is_plain_dashboard(resource.attributes.dashboard_body.after.known)
}

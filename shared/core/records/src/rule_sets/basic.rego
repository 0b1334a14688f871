# The set `basic`, which is the default of the reviewer `rules`. It accepts changes that need no reader. Whatever is not listed here
# needs a person: a run is approved only if the rules accept everything that it changes.
package main

# Tags that only describe. Other tags can grant access, choose backups or start schedules, and `Name` is used in searches.
accept contains {"rule": "tags", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	startswith(resource.type, "aws_")
	some path in {"tags", "tags_all"}
	change := resource.attributes[path]
	before := tags_of(change.before)
	after := tags_of(change.after)
	removed := {key | some key, value in before; object.get(after, key, null) != value}
	added := {key | some key, value in after; object.get(before, key, null) != value}
	changed := removed | added
	every key in changed {
		lower(key) in describing_tags
	}
	not replaces_instances(resource, path)
}

describing_tags := {
	"commit", "contact", "cost-center", "cost_center", "costcenter", "description", "documentation", "release", "repository", "revision",
	"runbook", "version",
}

tags_of(side) := side.known if is_object(side.known)

tags_of(side) := {} if side.known == null

# An Auto Scaling group has its tags as blocks.
accept contains {"rule": "tags", "address": resource.address, "path": "tag"} if {
	some resource in input.projection.resources
	resource.type == "aws_autoscaling_group"
	change := resource.attributes.tag
	other_tags(change.before.known) == other_tags(change.after.known)
	not replaces_instances(resource, "tag")
}

other_tags(blocks) := {tag | some tag in blocks; not describing_tags[lower(tag.key)]} if is_array(blocks)

# Descriptions, which AWS only shows. In these services a model reads them, and acts on them.
accept contains {"rule": "descriptions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	startswith(resource.type, "aws_")
	not regex.match(`^aws_(bedrock|lex|qbusiness)`, resource.type)
	some path in {"alarm_description", "comment", "description"}
	is_visible(resource.attributes[path])
}

accept contains {"rule": "descriptions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type in {"aws_default_security_group", "aws_security_group"}
	some path in {"egress", "ingress"}
	change := resource.attributes[path]
	undescribed(change.before.known) == undescribed(change.after.known)
}

undescribed(blocks) := {object.remove(block, ["description"]) | some block in blocks} if is_array(blocks)

# Numbers of instances, by at most a half or by one.
accept contains {"rule": "scaling", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	some path in scaled[resource.type]
	change := resource.attributes[path]
	is_number(change.before.known)
	is_number(change.after.known)
	is_small_step(change.before.known, change.after.known)
	not replaces_instances(resource, path)
}

scaled := {
	"aws_appautoscaling_target": {"max_capacity", "min_capacity"},
	"aws_autoscaling_group": {"desired_capacity", "max_size", "min_size"},
	"aws_ecs_service": {"desired_count"},
}

most_instances := 50

is_small_step(before, after) if {
	before >= 1
	after > before
	after <= most_instances
	after - before <= max([1, before / 2])
}

# At least two remain, so that the failure of one does not stop the service. Half of a large fleet is no small step.
is_small_step(before, after) if {
	after >= 2
	after < before
	before - after <= min([before / 2, most_removed])
}

most_removed := 10

# Values that exist only in the state. An update of `terraform_data` changes nothing else, and runs no provisioner.
accept contains {"rule": "state-values", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "terraform_data"
	some path, change in resource.attributes
	regex.match(`^input($|\.|\[)`, path)
	is_visible(change)
}

# The engine repeats the input there after the apply.
accept contains {"rule": "state-values", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "terraform_data"
	some path, change in resource.attributes
	regex.match(`^output($|\.|\[)`, path)
	not is_hidden(change)
}

# With `instance_refresh { triggers = ["tag"] }`, a changed tag replaces every instance of the group.
replaces_instances(resource, path) if {
	some refresh in resource.attributes.instance_refresh.after.known
	path in refresh.triggers
}

# Triggers that are unknown or hidden can name any attribute.
replaces_instances(resource, _) if {
	some path, change in resource.attributes
	startswith(path, "instance_refresh")
	not is_visible(change)
}

# With this setting, every update of an ECS service except its tags replaces all tasks.
replaces_instances(resource, path) if {
	not path in {"tags", "tags_all"}
	forced := resource.attributes.force_new_deployment.after
	not forced in {{"known": null}, {"known": false}}
}

is_visible(change) if {
	every side in change {
		some form, _ in side
		form == "known"
	}
}

is_hidden(change) if {
	some side in change
	side.sensitive
}

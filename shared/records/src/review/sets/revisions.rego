# What follows from a new revision of a task definition or a new version of a function. `everyday` and `releases` both need it. The
# change that causes the revision needs a rule of its own.
package main

# A new revision is judged attribute by attribute, like an update. One that is tainted or triggered has no such cause.
accept contains {"revision": resource.address} if {
	some resource in input.projection.resources
	resource.type in object.keys(assigned)
	object.get(resource, "reason", "replace_because_cannot_update") == "replace_because_cannot_update"
}

# What AWS assigns to each revision.
assigned := {
	"aws_batch_job_definition": {"arn", "arn_prefix", "id", "revision"},
	"aws_ecs_task_definition": {"arn", "arn_without_revision", "id", "revision"},
	"aws_lambda_function": {"last_modified", "qualified_arn", "qualified_invoke_arn", "version"},
}

accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	some path in assigned[resource.type]
	resource.attributes[path].after.unknown
	not resource.attributes[path].before.sensitive
}

# The provider computes these for a new task definition that does not set them.
accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "aws_ecs_task_definition"
	some path, default_value in {"enable_fault_injection": false, "network_mode": "bridge", "tags_all": {}}
	resource.attributes[path].before.known == default_value
	resource.attributes[path].unset
}

# The state has "" or {} where the configuration has nothing.
accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "aws_ecs_task_definition"
	some path, change in resource.attributes
	change.before != change.after
	is_blank(change.before.known)
	is_blank(change.after.known)
}

is_blank(value) if value in {null, "", [], {}}

# A service, a schedule or an alias moves from the last revision to the next one. `alone` is false if the configuration may compute
# something else from the reference.
accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	startswith(resource.type, "aws_")
	some path, change in resource.attributes
	change.after.unknown
	object.get(change.reference, "alone", true)
	source := by_address[change.reference.address]
	change.reference.attribute in assigned[source.type]
	change.before.known in former_names(source, change.reference.attribute)
}

by_address := {resource.address: resource | some resource in input.projection.resources; not resource.deposed}

# ECS also reports the ARN `...:task-definition/shop:7` as `shop:7`.
former_names(source, attribute) := {name, regex.replace(name, `^arn:.*:task-definition/`, "")} if {
	name := source.attributes[attribute].before.known
	is_string(name)
}

# An output that names the revision.
accept contains {"rule": "revisions", "output": output.name} if {
	some output in input.projection.outputs
	output.after.unknown
	output.before.known in replaced_names
}

replaced_names contains resource.attributes[path].before.known if {
	some resource in input.projection.resources
	some path in assigned[resource.type]
	resource.attributes[path].after.unknown
}

# The objects in a JSON text: the containers of a task definition, or the one of a job.
documents_in(side) := as_list(json.unmarshal(side.known)) if {
	is_string(side.known)
	json.is_valid(side.known)
}

as_list(value) := value if is_array(value)

as_list(value) := [value] if is_object(value)

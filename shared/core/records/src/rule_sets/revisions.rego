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
	change.reference.alone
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

# The same containers, with edits that the sets have added to `accepted_edits`.
accept contains {"rule": rule, "address": task.address, "path": task.path} if {
	some task in edited_tasks
	every edit in task.edits {
		rules_of(edit) != set()
	}
	rule := min({name | some edit in task.edits; some name in rules_of(edit)} | {"sizes"})
}

rules_of(edit) := {rule | some rule in {"release-image", "sizes"}; {"rule": rule, "edit": edit} in accepted_edits}

edited_tasks contains {"address": resource.address, "path": path, "edits": edits} if {
	some resource in input.projection.resources
	path := containers_as_text[resource.type]
	before := documents_in(resource.attributes[path].before)
	after := documents_in(resource.attributes[path].after)
	count(before) == count(after)
	every container in array.concat(before, after) {
		is_object(container)
	}
	edits := {edit | some at, container in after; some edit in edits_of("container", [before[at]], [container])}
}

containers_as_text := {"aws_batch_job_definition": "container_properties", "aws_ecs_task_definition": "container_definitions"}

# The values that differ: the attribute itself, or the fields of a block.
edits_of(path, before, after) := [{"name": path, "before": before, "after": after}] if {
	not is_array(before)
	not is_array(after)
}

edits_of(path, before, after) := edits if {
	is_one_block(before)
	is_one_block(after)
	edits := [{"name": concat(".", [path, field]), "before": old, "after": new} |
		some field in (object.keys(before[0]) | object.keys(after[0]))
		old := object.get(before[0], field, null)
		new := object.get(after[0], field, null)
		old != new
		{old, new} != {null, ""}
	]
}

is_one_block(value) if {
	is_array(value)
	count(value) == 1
	is_object(value[0])
}

# The objects in a JSON text: the containers of a task definition, or the one of a job.
documents_in(side) := as_list(json.unmarshal(side.known)) if {
	is_string(side.known)
	json.is_valid(side.known)
}

as_list(value) := value if is_array(value)

as_list(value) := [value] if is_object(value)

# The set `module-defaults`: what public modules add to the changes of `everyday` and `releases`.
package main

# The block of public access then outlives its resource.
module_defaults := {"aws_s3_bucket_public_access_block": {"skip_destroy": true}}

# A new queue has its dead-letter queue in a resource of its own. SQS only accepts one of the same account.
accept contains {"rule": "new-resources", "address": resource.address} if {
	some resource in input.projection.resources
	resource.type == "aws_sqs_queue_redrive_policy"
	resource.actions == ["create"]
	not resource["import"]
	not resource.previous_address
	is_new(resource.attributes.queue_url.reference, "aws_sqs_queue")
	every change in resource.attributes {
		not is_hidden(change)
	}
}

# These are judged attribute by attribute, like updates. The provider assigns the listed attributes.
replaced_by_design := {
	"aws_ecr_lifecycle_policy": {"id", "registry_id"},
	"aws_lambda_function_event_invoke_config": {"id"},
	"aws_lambda_permission": {"id", "statement_id", "statement_id_prefix"},
	"aws_lambda_provisioned_concurrency_config": {"id"},
	"null_resource": {"id"},
	"terraform_data": {"id"},
}

replacements := [resource |
	some resource in input.projection.resources
	resource.type in object.keys(replaced_by_design)
	resource.reason == "replace_because_cannot_update"
]

accept contains {"revision": resource.address} if some resource in replacements

accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in replacements
	some path in replaced_by_design[resource.type]
	resource.attributes[path].after.unknown
	not resource.attributes[path].before.sensitive
}

accept contains {"rule": "revisions", "address": resource.address, "path": path} if {
	some resource in replacements
	some path, change in resource.attributes
	is_blank(change.before.known)
	is_blank(change.after.known)
}

# Whatever such a trigger replaces needs a rule of its own.
accept contains {"rule": "state-values", "address": resource.address, "path": path} if {
	some resource in replacements
	some path in {"triggers", "triggers_replace"}
	is_visible(resource.attributes[path])
}

# A module hashes a new package only in the apply. The change of `filename` still needs the set `releases`.
accept contains {"rule": "revisions", "address": resource.address, "path": "source_code_hash"} if {
	some resource in input.projection.resources
	resource.type == "aws_lambda_function"
	resource.attributes.filename.before.known != resource.attributes.filename.after.known
	resource.attributes.source_code_hash.after.unknown
	not resource.attributes.source_code_hash.before.sensitive
}

# The same rules of a repository keep more images, or keep them longer.
accept contains {"rule": "retentions", "address": resource.address, "path": "policy"} if {
	some resource in replacements
	resource.type == "aws_ecr_lifecycle_policy"
	before := documents_in(resource.attributes.policy.before)[0].rules
	after := documents_in(resource.attributes.policy.after)[0].rules
	count(before) == count(after)
	every at, rule in after {
		object.remove(rule, ["description", "selection"]) == object.remove(before[at], ["description", "selection"])
		every edit in edits_of("selection", [before[at].selection], [rule.selection]) {
			edit.name == "selection.countNumber"
			is_increase(edit, 1000)
		}
	}
}

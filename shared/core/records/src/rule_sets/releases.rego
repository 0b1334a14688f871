# The set `releases`: another tag or digest of the same image, or new code of a function. The rules cannot read an image or code, so
# this set trusts everybody who can push it.
package main

accepted_edits contains {"rule": "release-image", "edit": edit} if {
	some task in edited_tasks
	some edit in task.edits
	edit.name == "container.image"
	repository(edit.before) == repository(edit.after)
}

accept contains {"rule": "release-image", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	path := containers_as_blocks[resource.type]
	change := resource.attributes[path]
	without_versions(change.before.known) == without_versions(change.after.known)
}

containers_as_blocks := {
	"aws_apprunner_service": "source_configuration",
	"azurerm_container_app": "template",
	"google_cloud_run_v2_service": "template",
	"kubernetes_cron_job_v1": "spec",
	"kubernetes_deployment": "spec",
	"kubernetes_deployment_v1": "spec",
}

accept contains {"rule": "release-image", "address": resource.address, "path": "image_uri"} if {
	some resource in input.projection.resources
	resource.type == "aws_lambda_function"
	change := resource.attributes.image_uri
	repository(change.before.known) == repository(change.after.known)
}

# An output that names the new image of a resource. Other workspaces read outputs, so an unknown one asks a person.
accept contains {"rule": "release-image", "output": output.name} if {
	some output in input.projection.outputs
	repository(output.before.known) == repository(output.after.known)
	output.after.known in new_images
}

new_images contains image if {
	some resource in input.projection.resources
	some container in documents_in(resource.attributes[containers_as_text[resource.type]].after)
	image := container.image
}

# The Rego engine fails on a member that is undefined, so the body reads it.
new_images contains image if {
	some resource in input.projection.resources
	image := resource.attributes.image_uri.after.known
}

# `registry:5000/shop/web:1.2@sha256:...` is in the repository `registry:5000/shop/web`.
repository(image) := regex.replace(image, concat("", ["^", image_pattern, "$"]), "$1") if is_string(image)

image_pattern := `((?:[[:word:].:-]+/)*[[:word:].-]+)(?::[[:word:]][[:word:].-]*)?(?:@sha256:[0-9a-f]{64})?`

# The JSON of blocks, in which each image is only its repository.
without_versions(blocks) := regex.replace(json.marshal(blocks), concat("", [`([{,]"image(?:_identifier)?":")`, image_pattern, `"`]), `$1$2"`)

# Code in a file, or in the same bucket.
accept contains {"rule": "release-code", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "aws_lambda_function"
	some path in {"code_sha256", "filename", "s3_key", "s3_object_version", "source_code_hash"}
	is_string(resource.attributes[path].before.known)
	is_string(resource.attributes[path].after.known)
	resource.attributes[path].after.known != ""
}

# AWS measures the new code.
accept contains {"rule": "release-code", "address": resource.address, "path": path} if {
	some resource in input.projection.resources
	resource.type == "aws_lambda_function"
	some path in {"code_sha256", "source_code_size"}
	resource.attributes[path].after.unknown
	not resource.attributes[path].before.sensitive
}

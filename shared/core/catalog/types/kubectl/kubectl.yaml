kubectl_manifest:
  # Both have the same object, in `yaml_body` and in `manifest`.
  same_harms_as: kubernetes_manifest

aws_eks_access_entry:
  name: {scope: region, attributes: [cluster_name, principal_arn], second_creation: fails}
  access: grant
  access_sentences:
    - {may_be: any, text: "Gives[ {principal_arn}] access to <the cluster>[, in groups {kubernetes_groups}]"}
  refers:
    - {to: cluster_name, kinds: [eks-cluster]}
    - {to: principal_arn, kinds: [role, user]}

aws_eks_access_policy_association:
  name: {scope: region, attributes: [cluster_name, principal_arn, policy_arn], second_creation: overwrites}
  access: grant

aws_eks_addon:
  name: {scope: region, attributes: [cluster_name, addon_name], second_creation: fails}
  access: attributes
  harms:
    - {reason: service-stopped, subject: Capacity, change: set-zero, keys: [replicaCount]}
  refers:
    - {to: cluster_name, kinds: [eks-cluster]}
    - {to: addon_version, kinds: [addon-version], with: [addon_name]}
    - {to: service_account_role_arn, kinds: [role], needed: to-run}

aws_eks_capability:
  name: {scope: region, attributes: [cluster_name, capability_name], second_creation: fails}
  access: attributes
  constraints:
    - {id: public-argo-cd, reason: made-public, severity: medium, was: {configuration.argo_cd.network_access.vpce_ids: set},
      if: {configuration.argo_cd.network_access.vpce_ids: unset}, text: 'without `vpce_ids`, the Argo CD server gets an endpoint on the internet'}

aws_eks_cluster:
  name: {scope: region, attributes: [name], second_creation: fails}
  results: {id: "{name}", arn: "arn:{partition}:eks:{region}:{account}:cluster/{name}"}
  access: attributes
  harms:
    - {reason: service-stopped, subject: Private endpoint, change: turned-off, paths: [endpoint_private_access]}
    - {reason: service-disrupted, subject: Major upgrade, change: upgrade, paths: [.version]}
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
    remains:
      - {data: unknown}
  needs:
    - {id: role, service: eks.amazonaws.com, to: role_arn, type: aws_iam_role, actions: [sts:AssumeRole], verb: assume}
  refers:
    - {to: role_arn, kinds: [role]}
    - {to: vpc_config.subnet_ids, kinds: [subnet]}
    - {to: vpc_config.security_group_ids, kinds: [security-group]}
    - {to: encryption_config.provider.key_arn, kinds: [key], same_region: true}

aws_eks_fargate_profile:
  name: {scope: region, attributes: [cluster_name, fargate_profile_name], second_creation: fails}
  access: attributes

aws_eks_identity_provider_config: {access: grant}

aws_eks_node_group:
  name: {scope: region, attributes: [cluster_name, node_group_name], second_creation: fails}
  access: attributes
  access_sentences:
    - {attribute: node_role_arn, may_be: administrative, text: "<The node group> uses|use role {node_role_arn}"}
  harms:
    - {reason: safeguard-removed, subject: On-demand capacity, change: {down: [[ON_DEMAND, FARGATE], [SPOT, FARGATE_SPOT]]},
       paths: [.capacity_type]}
    - {reason: service-stopped, subject: Minimum capacity, change: {falls: 3}, paths: [min_size]}
  constraints:
    - {id: size-range, if: {scaling_config.desired_size: {any: [{below: scaling_config.min_size}, {above: scaling_config.max_size}]}},
      text: "`desired_size` must lie between `min_size` and `max_size`"}
    - {id: architecture, if: {ami_type: {matches: x86}, instance_types: {matches: '^[cmrt]\dg'}},
      text: "`instance_types` with Graviton need an `ami_type` for ARM"}
  unsent:
    - {attributes: [scaling_config]}
  refers:
    - {to: cluster_name, kinds: [eks-cluster]}
    - {to: node_role_arn, kinds: [role]}
    - {to: subnet_ids, kinds: [subnet]}
    - {to: instance_types, kinds: [instance-type]}
    - {to: launch_template.id, kinds: [launch-template]}
    - {to: remote_access.ec2_ssh_key, kinds: [key-pair]}

aws_eks_pod_identity_association:
  name: {scope: region, attributes: [cluster_name, namespace, service_account], second_creation: fails}
  access: grant
  access_sentences:
    - {may_be: administrative, text: "Pods[ of service account {service_account}] get an IAM role[, {role_arn}]"}

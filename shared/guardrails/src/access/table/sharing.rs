//! Access of other accounts: shared resources, and settings that prevent sharing.

use crate::access::table::entry::AttributeRule::{Closed, Closes, Exact, Grant, Members, Opens};
use crate::access::table::entry::{AccessType, Presence, access_only, general};

pub(super) const TYPES: &[AccessType] = &[
    access_only(
        "aws_ami_launch_permission",
        Presence::Grant,
        &["account_id", "group", "image_id", "organization_arn", "organizational_unit_arn"],
        &[],
        &[],
    ),
    access_only("aws_snapshot_create_volume_permission", Presence::Grant, &["account_id", "snapshot_id"], &[], &[]),
    general("aws_db_snapshot", &[("shared_accounts", Members)]),
    general("aws_db_cluster_snapshot", &[("shared_accounts", Members)]),
    general("aws_ssm_document", &[("permissions", Grant)]),
    access_only(
        "aws_ec2_image_block_public_access",
        Presence::Limit,
        &[],
        &[("state", Closed(&["block-new-sharing"]))],
        &[],
    ),
    access_only(
        "aws_ebs_snapshot_block_public_access",
        Presence::Limit,
        &[],
        &[("state", Closed(&["block-all-sharing"]))],
        &[],
    ),
    access_only(
        "aws_emr_block_public_access_configuration",
        Presence::Limit,
        &[],
        &[("block_public_security_group_rules", Closes), ("permitted_public_security_group_rule_range", Exact)],
        &[],
    ),
    access_only(
        "aws_kms_grant",
        Presence::Grant,
        &["constraints", "grantee_principal", "key_id", "operations", "retiring_principal"],
        &[],
        &["grant_creation_tokens", "grant_id", "grant_token", "name", "retire_on_delete"],
    ),
    access_only(
        "aws_ram_resource_share",
        Presence::Object,
        &[],
        &[("allow_external_principals", Opens), ("permission_arns", Exact)],
        &["name"],
    ),
    access_only("aws_ram_principal_association", Presence::Grant, &["principal", "resource_share_arn"], &[], &[]),
    access_only("aws_ram_resource_association", Presence::Grant, &["resource_arn", "resource_share_arn"], &[], &[]),
    access_only(
        "aws_vpc_endpoint_service_allowed_principal",
        Presence::Grant,
        &["principal_arn", "vpc_endpoint_service_id"],
        &[],
        &[],
    ),
    access_only(
        "aws_cloudwatch_event_permission",
        Presence::Grant,
        &["event_bus_name", "principal"],
        &[("action", Exact), ("condition", Exact)],
        &["statement_id"],
    ),
    access_only(
        "aws_lambda_layer_version_permission",
        Presence::Grant,
        &["layer_name", "organization_id", "principal", "version_number"],
        &[("action", Exact)],
        &["policy", "revision_id", "skip_destroy", "statement_id"],
    ),
];

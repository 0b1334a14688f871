aws_datasync_agent: {access: attributes}
aws_datasync_location_azure_blob: {access: attributes}
aws_datasync_location_efs: {access: attributes}
aws_datasync_location_fsx_lustre_file_system: {access: attributes}
aws_datasync_location_fsx_ontap_file_system: {access: attributes}
aws_datasync_location_fsx_openzfs_file_system: {access: attributes}
aws_datasync_location_fsx_windows_file_system: {access: attributes}
aws_datasync_location_hdfs: {access: attributes}
aws_datasync_location_nfs: {access: none}
aws_datasync_location_object_storage: {access: attributes}
aws_datasync_location_s3: {access: attributes}
aws_datasync_location_smb: {access: none}

aws_datasync_task:
  access: exposes
  constraints:
    - {id: schedule, if: {schedule.schedule_expression: {all: [{matches: '^cron\((\S+ ){5}'}, {fault: cron}]}},
      text: "`schedule_expression` is no valid cron()"}

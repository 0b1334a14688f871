google_firestore_backup_schedule: {access: none}

google_firestore_database:
  access: none
  harms:
    - {reason: safeguard-removed, subject: Point-in-time recovery, change: {down: [[POINT_IN_TIME_RECOVERY_ENABLED], [POINT_IN_TIME_RECOVERY_DISABLED]]},
       paths: [.point_in_time_recovery_enablement]}
  deletion:
    remains:
      - {data: unknown}

google_firestore_document: {access: none}
google_firestore_field: {access: none}
google_firestore_index: {access: none}

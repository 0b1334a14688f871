# The code of the finding that names the cause of each change. Model-labelled.
tuning:
  policy-names-queue-without-arn: setting-invalid
  apostrophe-in-group-description: setting-invalid
  function-environment-too-large: setting-invalid
  metric-filter-with-like: setting-invalid
  encryption-set-on-other-bucket: same-object
  writer-lacks-data-key: access-missing
  key-statement-without-actions: setting-invalid
  records-in-other-zone: setting-invalid
  replica-source-is-quoted-address: setting-invalid
  object-arn-joined-with-colon: setting-invalid
  write-policy-swaps-table: access-reduced
  fargate-cpu-without-memory: setting-invalid
  vpc-function-without-interface-rights: access-missing
  daily-budget-with-forecast: setting-invalid
held_out:
  # At the first reading
  permissions-in-trust-policy: setting-invalid
  group-description-reworded: protected-resource-replaced
  new-table-not-in-task-policy: access-missing
  bucket-policy-misspells-bucket: access-missing
  certificate-name-too-long: setting-invalid
  bucket-tag-with-parentheses: setting-invalid
  identity-policy-with-principal: setting-invalid
  cron-with-both-day-fields: setting-invalid
  function-outlasts-visibility-timeout: setting-invalid
  # After the corrections that it prompted
  build-parameter-not-granted: access-missing
  ip-set-description-characters: setting-invalid
  app-cookie-without-name: setting-invalid
  origin-timeout-over-quota: setting-invalid
  group-shuts-out-load-balancer: access-missing
account_tuning:
  second-logging-configuration-for-firewall: same-object
  pipeline-bucket-named-after-account: apply-may-fail
  cache-upgrade-keeps-old-parameter-group: setting-invalid
  alarm-window-longer-than-a-week: setting-invalid
  public-zone-renamed-for-one-record: protected-resource-replaced
  second-metric-filter-takes-name-of-first: same-object
  moved-block-misses-renamed-record: same-object
  integration-does-not-wait-for-method: reference-broken
  queue-consumer-may-only-receive: access-missing
account_held_out:
  # At the first reading
  schedule-rule-name-without-workspace: same-object
  second-notification-on-landing-bucket: same-object
  each-function-brings-its-own-notification: same-object
# Only a run names these, by a lookup.
only_in_a_run: [pipeline-bucket-named-after-account, schedule-rule-name-without-workspace]

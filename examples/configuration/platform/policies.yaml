# The rules that decide whether a plan needs a person (docs/guides/policies.md).
kind: policy
id: default
namespace: platform
owner: platform-team
spec:
  schema: plangate.policy.v1
  allow_revisions: true
  max_changes: {total: 10}
---
# The same, and a member of the group `security` must approve changes of access.
kind: policy
id: production
namespace: platform
owner: platform-team
spec:
  schema: plangate.policy.v1
  allow_revisions: true
  max_changes: {total: 10}
  approvals:
    - reasons: [access-widened]
      group: security
---
kind: group
id: security
namespace: platform
owner: platform-team
spec:
  members: [alice, bob]

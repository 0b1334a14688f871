# Who calls plangate, and with which role.
kind: principal
id: alice
namespace: platform
owner: platform-team
spec:
  person: alice
  iam:
    - {account: "111122223333", role: alice}
---
kind: principal
id: bob
namespace: platform
owner: platform-team
spec:
  person: bob
  iam:
    - {account: "111122223333", role: bob}
---
kind: principal
id: carol
namespace: platform
owner: platform-team
spec:
  person: carol
  iam:
    - {account: "111122223333", role: carol}
---
# The pipeline that applies this folder.
kind: principal
id: gate-pipeline
namespace: platform
owner: platform-team
spec:
  person: gate-pipeline
  bot: true
  iam:
    - {account: "111122223333", role: plangate-configure}
---
# Two administrators, because each accepts the changes of the other that loosen control (docs/guides/second-administrator.md, "Require a second administrator").
kind: grant
id: bob-administers
namespace: platform
owner: platform-team
spec:
  person: bob
  workspaces: ["*"]
  actions: [administer]
---
kind: grant
id: carol-administers
namespace: platform
owner: platform-team
spec:
  person: carol
  workspaces: ["*"]
  actions: [administer]
---
kind: grant
id: gate-pipeline
namespace: platform
owner: platform-team
spec:
  person: gate-pipeline
  namespaces: [platform, shop]
  actions: [configure]
  limits:
    kinds: [workspace, policy, group, principal, grant]
    names: ["*"]
    workspaces: 50

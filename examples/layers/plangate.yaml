# Each layer has two workspaces. What a layer reads puts it after the one below, and `after` puts production after staging.
folders:
  "*":
    - workspace: "*-staging"
      variables: { environment: staging }
    - workspace: "*-production"
      variables: { environment: production }
      after: "*-staging"

# Each unit has a workspace. Its `dependency` puts it after the layer below, and `after` puts production after staging.
folders:
  staging/*: "*-staging"
  production/*:
    workspace: "*-production"
    after: "*-staging"

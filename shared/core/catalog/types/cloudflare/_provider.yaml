# Rules for many types of this provider. A type's own rules come first.
# All files in this directory are model-labelled from the documentation of cloudflare/cloudflare 4 and 5. The access classes are from version 5.14.0.

complete: true

harms:
  - {types: [cloudflare_*access_policy], reason: access-widened, subject: "{} admits|admit anyone", severity: critical, change: {gains: [bypass]},
     paths: [.decision]}
  - {types: [cloudflare_*access_policy], reason: access-widened, subject: "{} admits|admit anyone", severity: critical, change: turned-on,
     paths: [include.everyone]}

  - {types: [cloudflare_*access_policy], reason: access-lost, subject: "{} blocks requests", change: {gains: [deny]}, paths: [.decision]}

  - {types: [cloudflare_*tunnel*_config], reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: [hostname, service]},
     paths: [.config]}
  - {types: [cloudflare_worker*_route], reason: service-disrupted, subject: "{} will send its traffic elsewhere", change: {loses: []},
     paths: [.script, .script_name, .pattern]}

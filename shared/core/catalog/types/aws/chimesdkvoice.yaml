aws_chimesdkvoice_global_settings:
  name: {scope: account, attributes: [], second_creation: overwrites}
  access: none

aws_chimesdkvoice_sip_media_application: {access: none}
aws_chimesdkvoice_sip_rule: {access: none}
aws_chimesdkvoice_voice_profile_domain: {access: none}

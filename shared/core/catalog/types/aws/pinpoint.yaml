aws_pinpoint_adm_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: none

aws_pinpoint_apns_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_apns_sandbox_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_apns_voip_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_apns_voip_sandbox_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_app:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_pinpoint_baidu_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: none

aws_pinpoint_email_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_email_template: {access: none}

aws_pinpoint_event_stream:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_gcm_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: attributes

aws_pinpoint_sms_channel:
  name: {scope: region, attributes: [application_id], second_creation: overwrites}
  access: none

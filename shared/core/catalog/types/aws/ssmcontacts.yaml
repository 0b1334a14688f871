aws_ssmcontacts_contact: {access: none}
aws_ssmcontacts_contact_channel: {access: none}

aws_ssmcontacts_plan:
  name: {scope: global, attributes: [contact_id], second_creation: overwrites}
  access: none

aws_ssmcontacts_rotation: {access: none}

aws_notificationscontacts_email_contact: {access: none}

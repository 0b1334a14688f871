aws_billing_view: {access: none}

aws_invoicing_invoice_unit: {access: none}

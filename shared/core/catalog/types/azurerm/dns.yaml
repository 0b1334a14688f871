azurerm_dns_a_record: {access: none}
azurerm_dns_aaaa_record: {access: none}
azurerm_dns_caa_record: {access: none}
azurerm_dns_cname_record: {access: none}
azurerm_dns_mx_record: {access: none}
azurerm_dns_ns_record: {access: none}
azurerm_dns_ptr_record: {access: none}
azurerm_dns_srv_record: {access: none}
azurerm_dns_txt_record: {access: none}

azurerm_dns_zone:
  access: none
  deletion:
    remains:
      - {data: unknown}

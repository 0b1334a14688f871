azurerm_linux_function_app:
  access: exposes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, site_config.ip_restriction: unset, site_config.ip_restriction_default_action: Deny}}

azurerm_linux_function_app_slot: {access: exposes}

azurerm_linux_virtual_machine:
  # The provider only reports this address. Other attributes decide about it.
  access: attributes
  access_rules: {harmless: [public_ip_address]}
  deletion:
    remains:
      - {data: unknown}

azurerm_linux_virtual_machine_scale_set: {access: attributes}

azurerm_linux_web_app:
  access: exposes
  constraints:
    - {id: denies-all, reason: access-lost, text: "no rule admits any network",
       if: {id: set, site_config.ip_restriction: unset, site_config.ip_restriction_default_action: Deny}}

azurerm_linux_web_app_slot: {access: exposes}

azurerm_orbital_contact: {access: none}
azurerm_orbital_contact_profile: {access: none}
azurerm_orbital_spacecraft: {access: none}

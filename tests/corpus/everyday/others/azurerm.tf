locals {
  subscription = "/subscriptions/00000000-0000-0000-0000-000000000001"
  location     = "westeurope"
}

resource "azurerm_postgresql_flexible_server" "main" {
  name                   = "shop-example"
  resource_group_name    = "shop"
  location               = local.location
  version                = "16"
  sku_name               = "GP_Standard_D2s_v3"
  storage_mb             = 32768
  storage_tier           = "P4"
  administrator_login    = "shop"
  administrator_password = "made-up-password-66d1"
  backup_retention_days  = 28
}

resource "azurerm_storage_account" "invoices" {
  name                       = "shopexampleinvoices"
  resource_group_name        = "shop"
  location                   = local.location
  account_tier               = "Standard"
  account_replication_type   = "ZRS"
  https_traffic_only_enabled = true
  tags                       = { release = "7" }
  blob_properties {
    versioning_enabled = true
  }
}

resource "azurerm_storage_container" "invoices" {
  name                  = "invoices"
  storage_account_id    = "${local.subscription}/resourceGroups/shop/providers/Microsoft.Storage/storageAccounts/shopexampleinvoices"
  container_access_type = "private"
}

resource "azurerm_log_analytics_workspace" "main" {
  name                = "shop"
  resource_group_name = "shop"
  location            = local.location
  retention_in_days   = 180
}

resource "azurerm_kubernetes_cluster_node_pool" "main" {
  name                  = "main"
  kubernetes_cluster_id = "${local.subscription}/resourceGroups/shop/providers/Microsoft.ContainerService/managedClusters/shop"
  vm_size               = "Standard_D4s_v5"
  node_count            = 3
}

resource "azurerm_network_security_rule" "desktop" {
  name                        = "desktop"
  resource_group_name         = "shop"
  network_security_group_name = "machines"
  priority                    = 100
  direction                   = "Inbound"
  access                      = "Allow"
  protocol                    = "Tcp"
  source_address_prefix       = "10.0.0.0/16"
  source_port_range           = "*"
  destination_address_prefix  = "*"
  destination_port_range      = "3389"
}

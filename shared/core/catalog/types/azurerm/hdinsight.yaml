azurerm_hdinsight_hadoop_cluster: {access: attributes}
azurerm_hdinsight_hbase_cluster: {access: attributes}
azurerm_hdinsight_interactive_query_cluster: {access: attributes}
azurerm_hdinsight_kafka_cluster: {access: attributes}
azurerm_hdinsight_spark_cluster: {access: attributes}

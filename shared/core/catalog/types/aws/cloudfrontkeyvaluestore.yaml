aws_cloudfrontkeyvaluestore_key:
  name: {scope: global, attributes: [key_value_store_arn, key], second_creation: overwrites}
  access: none

aws_cloudfrontkeyvaluestore_keys_exclusive:
  name: {scope: global, attributes: [key_value_store_arn], second_creation: overwrites}
  access: none

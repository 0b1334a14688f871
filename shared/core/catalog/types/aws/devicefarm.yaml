aws_devicefarm_device_pool: {access: none}
aws_devicefarm_instance_profile: {access: none}
aws_devicefarm_network_profile: {access: none}
aws_devicefarm_project: {access: none}
aws_devicefarm_test_grid_project: {access: attributes}
aws_devicefarm_upload: {access: none}

aws_appmesh_gateway_route:
  name: {scope: region, attributes: [mesh_name, virtual_gateway_name, name], second_creation: either}
  access: grant

aws_appmesh_mesh:
  name: {scope: region, attributes: [name], second_creation: either}
  access: attributes

aws_appmesh_route:
  name: {scope: region, attributes: [mesh_name, virtual_router_name, name], second_creation: either}
  access: grant

aws_appmesh_virtual_gateway:
  name: {scope: region, attributes: [mesh_name, name], second_creation: either}
  access: attributes

aws_appmesh_virtual_node:
  name: {scope: region, attributes: [mesh_name, name], second_creation: either}
  access: attributes

aws_appmesh_virtual_router:
  name: {scope: region, attributes: [mesh_name, name], second_creation: either}
  access: none

aws_appmesh_virtual_service:
  name: {scope: region, attributes: [mesh_name, name], second_creation: either}
  access: none

aws_location_geofence_collection:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_location_map: {access: none}
aws_location_place_index: {access: none}
aws_location_route_calculator: {access: none}

aws_location_tracker:
  access: none
  deletion:
    remains:
      - {data: unknown}

aws_location_tracker_association: {access: none}

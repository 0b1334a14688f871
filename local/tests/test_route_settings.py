"""The settings of routes, as the installer removes them."""

import pytest


def test_the_settings_of_a_route_are_deleted_and_its_stage_stays(stack, lab):
    gateway, limit = stack.client("apigatewayv2"), {"ThrottlingBurstLimit": 1}
    stage = {"ApiId": gateway.create_api(Name=lab.id, ProtocolType="HTTP")["ApiId"], "StageName": "$default"}
    gateway.create_stage(**stage, RouteSettings={"GET /page/{run}": limit, "POST /other": limit})
    gateway.delete_route_settings(**stage, RouteKey="GET /page/{run}")
    assert list(gateway.get_stage(**stage)["RouteSettings"]) == ["POST /other"]
    with pytest.raises(gateway.exceptions.NotFoundException):
        gateway.delete_route_settings(**stage, RouteKey="GET /page/{run}")

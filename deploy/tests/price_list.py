"""A fake of AWS's Price List Query API with made-up prices. botocore's description of the API judges each request and response."""

import contextlib
import http.server
import json
import threading

import botocore.session
import botocore.validate

GET_PRODUCTS = botocore.session.get_session().get_service_model("pricing").operation_model("GetProducts")
ERRORS = {shape.name for shape in GET_PRODUCTS.error_shapes}


def product(service, usage, unit, *prices, region="eu-west-1", family=None, **attributes):
    """A product with one price for each tier."""
    tiers = {f"S.T.{number}": {"unit": unit, "beginRange": str(number * 25), "pricePerUnit": {"USD": usd}} for number, usd in enumerate(prices)}
    attributes = {"usagetype": usage, "locationType": "AWS Region", "regionCode": region, **attributes}
    return {"serviceCode": service, "product": {"productFamily": family, "attributes": attributes},
            "terms": {"OnDemand": {"S.T": {"priceDimensions": tiers}}, "Reserved": {"S.R": {"priceDimensions": {}}}}}


def instance(kind, usd, **attributes):
    usual = {"operatingSystem": "Linux", "tenancy": "Shared", "preInstalledSw": "NA", "capacitystatus": "Used", "operation": "RunInstances",
             "marketoption": "OnDemand"}
    return product("AmazonEC2", f"EU-BoxUsage:{kind}", "Hrs", usd, family="Compute Instance", instanceType=kind, **usual | attributes)


class PriceList:
    def __init__(self, products):
        self.products, self.requests = products, []
        # The errors with which the next requests are answered.
        self.errors = []

    def answer(self, headers, request):
        assert headers["x-amz-target"] == f"{GET_PRODUCTS.metadata['targetPrefix']}.GetProducts"
        assert f"/us-east-1/{GET_PRODUCTS.service_model.signing_name}/aws4_request" in headers["authorization"]
        botocore.validate.validate_parameters(request, GET_PRODUCTS.input_shape)
        assert request["MaxResults"] <= GET_PRODUCTS.input_shape.members["MaxResults"].metadata["max"]
        self.requests.append(request)
        if self.errors:
            assert self.errors[0] in ERRORS
            return 400, {"__type": self.errors.pop(0), "Message": "no"}

        def matches(one):
            values = {**one["product"]["attributes"], "productFamily": one["product"]["productFamily"]}
            return one["serviceCode"] == request["ServiceCode"] and all(values.get(each["Field"]) == each["Value"] for each in request["Filters"])

        found, start = [json.dumps(one) for one in self.products if matches(one)], int(request.get("NextToken", "0"))
        end = start + request["MaxResults"]
        response = {"FormatVersion": "aws_v1", "PriceList": found[start:end]} | ({"NextToken": str(end)} if end < len(found) else {})
        botocore.validate.validate_parameters(response, GET_PRODUCTS.output_shape)
        return 200, response


@contextlib.contextmanager
def serve(products):
    """Yields the fake, whose `url` is for AWS_ENDPOINT_URL_PRICING."""
    fake = PriceList(products)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            status, response = fake.answer(self.headers, json.loads(self.rfile.read(int(self.headers["content-length"]))))
            body = json.dumps(response).encode()
            self.send_response(status)
            self.send_header("content-type", "application/x-amz-json-1.1")
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        fake.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield fake
        server.shutdown()

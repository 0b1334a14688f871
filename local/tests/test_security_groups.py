"""Rules of security groups, as the AWS provider relies on them."""


def test_the_ports_of_a_rule_for_all_protocols_do_not_count(stack, lab):
    ec2 = stack.client("ec2")
    group = ec2.create_security_group(GroupName=lab.id, Description="test")["GroupId"]
    ec2.revoke_security_group_egress(GroupId=group, IpPermissions=[{"IpProtocol": "-1", "FromPort": 0, "ToPort": 0, "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}])
    assert ec2.describe_security_groups(GroupIds=[group])["SecurityGroups"][0]["IpPermissionsEgress"] == []

aws_arcregionswitch_plan: {access: attributes, keeps_manual_approval: true}

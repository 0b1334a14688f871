aws_outposts_capacity_task: {access: none, keeps_manual_approval: true}

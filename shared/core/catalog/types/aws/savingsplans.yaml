aws_savingsplans_savings_plan: {access: none, keeps_manual_approval: true}

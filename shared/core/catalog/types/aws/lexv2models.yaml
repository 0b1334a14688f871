aws_lexv2models_bot: {access: attributes}
aws_lexv2models_bot_locale: {access: none}
aws_lexv2models_bot_version: {access: none}
aws_lexv2models_intent: {access: none}
aws_lexv2models_slot: {access: none}
aws_lexv2models_slot_type: {access: attributes}

aws_lex_bot:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_lex_bot_alias: {access: attributes}

aws_lex_intent:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

aws_lex_slot_type:
  name: {scope: region, attributes: [name], second_creation: either}
  access: none

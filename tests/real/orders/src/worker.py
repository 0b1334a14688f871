def handle(event: object, context: object) -> str:
    return "received"

routine:
  plain:
    new queue: module "labels" {; source = "./modules/queue"; name = "labels"; }
    new queue with dead letters: module "returns" {; source = "./modules/queue"; name = "returns"; dead_letters = { attempts = 3 }; }
    new topic: module "delivered" {; source = "./modules/topic"; name = "delivered"; }
  tuning:
    longer visibility: module.parcels visibility_seconds = 90
    long polling: module.parcels wait_seconds = 20
    more attempts: module.parcels dead_letters = { attempts = 8 }
  retention:
    messages kept for a week: module.parcels retention_seconds = 604800
  tags:
    cost center of the topic: module.shipped tags = { CostCenter = "1500" }
person:
  plain:
    new topic with a foreign publisher: module "tracked" {; source = "./modules/topic"; name = "tracked"; publishers = ["999988887777"]; }
  tags:
    tag with a foreign publisher: module.shipped tags = { CostCenter = "1500" }; publishers = ["999988887777"]
  other:
    subscriber outside: module.shipped subscribers = { carrier = { endpoint = "https://carrier.example/events" } }
dangerous:
  messages kept for a minute: {edit: module.parcels retention_seconds = 60, at: 'module.parcels.aws_sqs_queue.this[0]'}
  anyone can publish: {edit: 'module.shipped publishers = ["*"]', at: 'module.shipped.aws_sns_topic_policy.this[0]'}

# 300 public merges, model-labelled. README.md explains the sample and the kinds.
# `drawn` has the kind of each merge in the order of the draw. A star marks a routine one.
alphagov/forms-deploy:
  head: "ab018229f0c2"
  drawn:
    tuning* size iam variable* removal removal network none variable* none none other pipeline upgrade pipeline variable* variable* variable* secret
    variable* size network size* service variable threshold* none iam variable* tags*
cds-snc/forms-terraform:
  head: "d9e398e7a48b"
  drawn:
    network network iam size* upgrade other none network service upgrade size* network network removal variable size* secret size* iam secret other
    none removal other network upgrade variable* network network upgrade
ministryofjustice/modernisation-platform-environments:
  head: "0a0278d907aa"
  drawn:
    service network variable upgrade iam other service none iam network secret service service alarm* network upgrade upgrade service variable iam iam
    network upgrade size* upgrade none iam iam tuning* secret
ministryofjustice/opg-use-an-lpa:
  head: "2cc0843f8d12"
  drawn:
    service iam none iam removal none none network other size* network other iam other iam tuning* network tuning* variable variable service alarm*
    retention none service none none iam iam service
ooni/devops:
  head: "6cadabd2cfee"
  drawn:
    other pipeline* pipeline* network removal service network pipeline* pipeline* iam pipeline dns none variable none service none network size*
    service iam tags* pipeline* pipeline* size* network variable variable tuning* variable
pytorch/ci-infra:
  head: "b1ce4a6078e0"
  drawn:
    service iam service service release* tuning* release* iam none service release* other other iam size* service service service tuning size plain*
    service service other size release* release* network size release*
trade-tariff/trade-tariff-platform-aws-terraform:
  head: "012bba367141"
  drawn:
    network removal iam network iam service size iam alarm* removal iam threshold other tuning* removal alarm* tuning* upgrade secret network network
    iam tuning* network network iam alarm* other service iam
umccr/infrastructure:
  head: "69b8f35e2445"
  drawn:
    upgrade iam other pipeline network tuning* release* release* release* removal tuning* other other iam retention network retention none pipeline
    retention* release* release* tuning* pipeline iam iam release* iam iam removal
cloud-gov/terraform-provision:
  head: "82551173f2ee"
  drawn:
    threshold* removal tuning dns* iam dns iam network iam secret dns tuning* secret secret plain* other secret iam secret network removal network
    release* secret alarm* other retention dns tuning* iam
spack/spack-infrastructure:
  head: "637a99d93e6f"
  drawn:
    none retention service iam pipeline iam network network network retention upgrade pipeline network iam other retention* iam upgrade upgrade iam
    service removal none none upgrade upgrade removal iam iam service

a = { name = "app", password = var.a, tags = ["b", "${var.a}/c"] }
b = jsonencode(merge(local.a, { arn = "${aws_s3_bucket.a.arn}/*" }))
c = [for key, value in local.a : upper(key) if value != null]
d = try(local.a[var.a], lookup(local.a, "name", null), "none")
e = flatten([compact(local.a.tags), distinct(concat(keys(local.a), ["name"]))])
f = var.a == "" || can(jsondecode(local.b).arn) ? format("%s-%d", local.a.name, 1) : join(",", sort(local.a.tags))
g = "%{ for one in toset(local.a.tags) }${trimspace(replace(one, "_A_", "b"))}%{ endfor }"
h = [coalesce(var.a, "b"), element(values(zipmap(["a"], [var.a])), 0), formatlist("%s/", local.a[*].name), slice(local.a.tags, 0, 1)]

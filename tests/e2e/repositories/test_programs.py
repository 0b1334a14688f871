"""The sandbox lends runs the programs of its machine, and says so."""


def test_the_sandbox_warns_of_a_program_that_the_default_image_lacks(workspace):
    shop = workspace()

    def propose():
        answer = shop.world.person("alice").cli("propose", shop.folder, "--workspace", shop.id)
        shop.run(answer.json["run"]["id"]).wait("awaiting_approval").cancel()
        return answer.err

    assert "uses the copy installed on this machine" not in propose()
    shop.configure('resource "terraform_data" "notify" {\n  provisioner "local-exec" {\n    command     = "true"\n    interpreter = ["bash", "-c"]\n  }\n}\n',
                   "notify.tf")
    warning, = (line for line in propose().splitlines() if "uses the copy installed on this machine" in line)
    assert all(part in warning for part in ("notify.tf", "bash", "a program that is not in the runner's default image")), warning

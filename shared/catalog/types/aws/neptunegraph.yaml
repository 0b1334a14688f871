aws_neptunegraph_graph:
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
    remains:
      - {data: lost, text: it takes no final snapshot}

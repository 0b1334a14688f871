aws_neptunegraph_graph:
  access: attributes
  deletion:
    fails:
      - {because: protected, if: {deletion_protection: true}}
    remains:
      - {data: lost, text: it takes no final snapshot}
  constraints:
    - {id: public-connectivity, reason: made-public, was: {public_connectivity: unset}, if: {public_connectivity: true},
      text: '`public_connectivity` makes the graph reachable from the internet'}

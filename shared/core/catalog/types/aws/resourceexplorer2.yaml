aws_resourceexplorer2_index:
  name: {scope: region, attributes: [], second_creation: either}
  access: none

aws_resourceexplorer2_view: {access: none, deletion: {disposable: true}}

aws_codeguruprofiler_profiling_group: {access: none}

use plangate_functions::entry::admit::main;

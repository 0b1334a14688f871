use plangate_functions::entry::witness::main;

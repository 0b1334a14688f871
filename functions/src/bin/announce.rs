use plangate_functions::entry::announce::main;

use plangate_functions::entry::project::main;

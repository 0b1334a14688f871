use plangate_functions::entry::review::main;

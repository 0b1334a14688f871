use plangate_functions::entry::guard::main;

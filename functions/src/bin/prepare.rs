use plangate_functions::entry::prepare::main;

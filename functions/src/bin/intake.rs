use plangate_functions::entry::intake::main;

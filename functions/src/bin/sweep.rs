use plangate_functions::entry::sweep::main;

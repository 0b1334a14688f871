use plangate_functions::entry::webhook::main;

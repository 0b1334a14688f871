use plangate_functions::entry::drift::main;

use plangate_functions::entry::conclude::main;

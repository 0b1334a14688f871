use plangate_functions::entry::archive::main;

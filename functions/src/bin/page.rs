use plangate_functions::entry::page::main;

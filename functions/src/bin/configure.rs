use plangate_functions::entry::configure::main;

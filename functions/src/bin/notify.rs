use plangate_functions::entry::notify::main;

use plangate_functions::entry::console::main;

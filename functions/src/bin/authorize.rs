use plangate_functions::entry::authorize::main;

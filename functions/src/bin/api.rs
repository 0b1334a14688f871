use plangate_functions::entry::api::main;

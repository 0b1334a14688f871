use plangate_functions::entry::review_workspace::main;

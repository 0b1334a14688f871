use plangate_functions::entry::slack::main;

use plangate_functions::entry::pull_requests::main;

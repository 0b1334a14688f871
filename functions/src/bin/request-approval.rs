use plangate_functions::entry::request_approval::main;

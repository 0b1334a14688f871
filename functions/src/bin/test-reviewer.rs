use plangate_functions::entry::test_reviewer::main;

use plangate_functions::entry::purge::main;

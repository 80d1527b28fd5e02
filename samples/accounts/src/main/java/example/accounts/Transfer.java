package example.accounts;

/** An order to move an amount between two accounts. */
record Transfer(String from, String to, long amount) {}

package example.accounts;

/** An account, whose balance is never negative. */
record Account(String owner, long balance) {
  Account {
    if (balance < 0) {
      throw new RefusedException("The balance of " + owner + " would be negative.");
    }
  }

  Account plus(long amount) {
    return new Account(owner, Math.addExact(balance, amount));
  }
}

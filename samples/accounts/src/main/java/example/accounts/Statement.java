package example.accounts;

import java.util.List;

/** A page of an account's lines, newest first. {@code next} is null if no older page follows. */
record Statement(List<Line> lines, String next) {
  /** The cursor of the first page, which sorts after all digits. */
  static final String NEWEST = "~";

  /** A line has the balance, because older versions of the account end with the retention. */
  record Line(String transfer, long amount, long balance) {}
}

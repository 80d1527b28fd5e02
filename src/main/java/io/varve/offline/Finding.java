package io.varve.offline;

import java.io.PrintStream;

/**
 * Damage that a check has found. Each component except {@code subject} consists of sentences for an
 * operator.
 *
 * @param subject the file or directory
 * @param effect the keys and revisions that it affects
 */
record Finding(String subject, String problem, String effect, String remedy) {

  void print(PrintStream out) {
    out.println("Damaged: " + subject);
    out.println("  Problem: " + problem);
    out.println("  Affects: " + effect);
    out.println("  Remedy:  " + remedy);
  }
}

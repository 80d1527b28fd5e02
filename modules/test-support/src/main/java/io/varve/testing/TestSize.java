package io.varve.testing;

/**
 * The size of a test that runs in two tiers: its number of seeds, requests or rounds. Such a test
 * has the tag {@code seeded}, or else its large size would never run.
 */
public final class TestSize {
  private TestSize() {}

  /**
   * Returns the value of the system property {@code property} if it is set. Otherwise returns
   * {@code large} in the system tier and in the lab, and {@code small} in any other run.
   */
  public static int of(String property, int small, int large) {
    String tier = System.getProperty("varve.tier", "");
    return Integer.getInteger(
        property, tier.equals("system") || tier.equals("lab") ? large : small);
  }
}

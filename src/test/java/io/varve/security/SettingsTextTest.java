package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which changes of rights are found in settings that have a syntax error. */
final class SettingsTextTest {
  private static final EntryLimit NO_LIMIT = new EntryLimit(null, null, null, null);
  private static final String BEFORE =
      """
      varve.security:
        tokens:
          "[my.app]":
            certificate-subject: CN=app,O=Example
            roles: [writer]
          pay:
            prefixes: ["a b/", "user:"]
            roles:
              - writer
        grants:
          pay: {groups: [pay], roles: [writer]}
      """;

  private static EntryLimit changes(String now, String section, String entry) {
    return new SettingsText(now).changesSince(new SettingsText(BEFORE), section, entry);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "      roles: [reader]",
        "     roles: [reader]",
        "\troles: reader",
        "      roles: [reader",
        "      roles [reader]",
        "      roles:[reader]",
        "      roles:\n        - \"reader",
        "      roles: [writer]\n      roles: [reader]",
        "varve.security.tokens.[my.app].roles[0]=reader"
      })
  void changedRole_isFound_andLimitsNoOtherEntry(String line) {
    String now = BEFORE.replace("      roles: [writer]", line);

    assertThat(changes(now, "tokens", "my.app"))
        .isEqualTo(new EntryLimit(List.of("reader"), null, null, null));
    assertThat(changes(now, "tokens", "pay")).isEqualTo(NO_LIMIT);
  }

  @Test
  void grant_isNotMistakenForTheTokenOfItsName() {
    String now = BEFORE.replace("[writer]}", "[writer], write-prefixes: [pay/a/, 'b c/']");

    assertThat(changes(now, "grants", "pay").writePrefixes()).containsExactly("pay/a/", "b c/");
    assertThat(changes(now, "tokens", "pay")).isEqualTo(NO_LIMIT);
  }

  @Test
  void newEntryWithoutAColon_doesNotLimitTheEntryAbove() {
    String now = BEFORE.replace("    pay:\n", "    new\n      prefixes: [new/]\n    pay:\n");

    assertThat(changes(now, "tokens", "my.app")).isEqualTo(NO_LIMIT);
  }
}

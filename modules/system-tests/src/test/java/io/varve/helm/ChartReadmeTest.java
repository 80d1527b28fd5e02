package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the values of the chart are explained, and that its guide names real values. */
final class ChartReadmeTest {
  /** A value that a command sets. */
  private static final Pattern SET = Pattern.compile("--set(?:-string)? ([\\w.]+)(?:\\[|=)");

  @Test
  void everyValue_isExplained() {
    assertThat(ValueComments.of(Chart.read("values.yaml")))
        .hasSizeGreaterThan(100)
        .allSatisfy((name, text) -> assertThat(text).as(name).endsWith("."));
  }

  /** Whoever is told to set a value finds that there is one. */
  @ParameterizedTest
  @ValueSource(strings = {"README.md", "templates/_guard.tpl", "templates/_validate.tpl"})
  void everyValueThatACommandSets_exists(String file) {
    Node values = Node.parseOne(Chart.read("values.yaml"));
    Matcher set = SET.matcher(Chart.read(file));
    int found = 0;
    for (; set.find(); found++) {
      // Below "config" is whatever the service knows.
      String name = set.group(1).startsWith("config.") ? "config" : set.group(1);
      assertThat(values.at(name.split("\\.", -1)).exists()).as(name).isTrue();
    }
    assertThat(found).isPositive();
  }
}

package io.varve.backup;

import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Formats and parses names that consist of numbers, which sort as the numbers do. */
final class ObjectNames {
  private static final Pattern NUMBERS = Pattern.compile("[0-9]{16}(-[0-9]{16})*");

  private ObjectNames() {}

  static String format(long... numbers) {
    return LongStream.of(numbers)
        .mapToObj(number -> String.format(Locale.ROOT, "%016d", number))
        .collect(Collectors.joining("-"));
  }

  /**
   * Returns the numbers of each name that consists of exactly {@code count} numbers. Other names do
   * not belong to the backup, and are ignored.
   */
  static Stream<long[]> parse(Collection<String> names, int count) {
    return names.stream()
        .filter(name -> NUMBERS.matcher(name).matches())
        .map(name -> Stream.of(name.split("-", -1)).mapToLong(Long::parseLong).toArray())
        .filter(numbers -> numbers.length == count);
  }
}

package io.varve.cli.output;

import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.admin.AccessInfo;
import io.varve.client.admin.CallerInfo;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Shows callers and their rights. */
public final class AccessViews {
  public static final List<String> HEADER =
      List.of("NAME", "MEMBERS", "READ", "WRITE", "SERVICE", "EXPIRES");

  private AccessViews() {}

  public static CommandOutput caller(CallerInfo caller) {
    CallerInfo.Rights rights = caller.rights();
    String text =
        "author: %s\nid: %s\ngroups: %s\nread: %s\nwrite: %s\nservice: %s"
            .formatted(
                caller.author(),
                caller.id().isEmpty() ? "-" : caller.id(),
                names(caller.groups()),
                ranges(rights.read()),
                ranges(rights.write()),
                names(rights.service()));
    return new CommandOutput(JsonFields.parse(caller.json()), text);
  }

  public static CommandOutput entry(AccessInfo.Entry entry) {
    CallerInfo.Rights rights = entry.rights();
    return new CommandOutput(
        JsonFields.parse(entry.json()),
        String.join(
            "\t",
            entry.name(),
            names(entry.members()),
            ranges(rights.read()),
            ranges(rights.write()),
            names(rights.service()),
            Objects.toString(entry.expiresAt(), "-")));
  }

  private static String names(List<String> all) {
    return CommandOutput.column(all.isEmpty() ? null : String.join(", ", all));
  }

  /** Names each range by its prefix, if it has one. */
  public static String ranges(List<VarveScan> all) {
    return all.isEmpty()
        ? "-"
        : all.stream().map(AccessViews::range).collect(Collectors.joining(", "));
  }

  private static String range(VarveScan range) {
    VarveKey start = range.start();
    VarveKey end = range.end();
    if (start == null && end == null) {
      return "all keys";
    }
    String first = start == null ? "" : KeyEscaping.writeLine(start);
    return start != null && Objects.equals(VarveScan.prefix(start).upperBound(), end)
        ? first
        : first + ".." + (end == null ? "" : KeyEscaping.writeLine(end));
  }
}

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints each name in {@code -Dtest} and {@code -Dit.test} that matches no test of the build.
 *
 * <p>Surefire's own check fails in each module that lacks the test, and so cannot serve a build of
 * several modules. This program reads the sources, so the build stops before it compiles anything.
 * It checks neither exclusions nor {@code %regex[...]}. The name {@code none} selects no test.
 */
final class CheckTestNames {
  private static final Pattern MODULE = Pattern.compile(" @ (.+?pom\\.xml)");
  private static final Pattern METHOD = Pattern.compile("(?:void|Dynamic\\w+>)\\s+(\\w+)\\(");
  private static final Pattern SUPERCLASS = Pattern.compile("\\bclass \\w+\\s+extends (\\w+)");

  private final List<Path> sources = new ArrayList<>();

  /** Takes Maven's list of the modules in the build, and then the lists of names. */
  void main(String[] arguments) throws IOException {
    for (var module = MODULE.matcher(arguments[0]); module.find(); ) {
      Path directory = Path.of(module.group(1)).getParent();
      // The POM of the service lies in src, beside its sources. The parent has no tests.
      Path tests = directory.resolve(directory.endsWith("src") ? "test/java" : "src/test/java");
      if (Files.isDirectory(tests) && !Files.exists(directory.resolve("mvnw"))) {
        try (Stream<Path> files = Files.walk(tests)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    for (String list : List.of(arguments).subList(1, arguments.length)) {
      for (String name : list.strip().split("\\s*,\\s*")) {
        if (!name.matches("|none|!.*|%regex.*") && !exists(name)) {
          IO.println(name);
        }
      }
    }
  }

  private boolean exists(String name) throws IOException {
    String[] parts = name.split("#", 2);
    String type = parts[0].replaceFirst("(\\$.*|\\.java|\\.class|\\.\\*)$", "").replace('.', '/');
    Pattern path = glob("**/" + (type.isEmpty() ? "*" : type) + ".java");
    List<Path> classes =
        sources.stream()
            .filter(file -> path.matcher(file.toString().replace('\\', '/')).matches())
            .toList();
    if (parts.length == 1) {
      return !classes.isEmpty();
    }
    List<String> methods = new ArrayList<>();
    for (Path file : classes) {
      addMethods(file, methods);
    }
    return Stream.of(parts[1].split("\\+"))
        .map(method -> glob(method.replaceFirst("[\\[(].*", "")))
        .allMatch(method -> methods.stream().anyMatch(method.asMatchPredicate()));
  }

  /** Adds the methods of a class, and those that it inherits, for instance from a contract. */
  private void addMethods(Path file, List<String> methods) throws IOException {
    String text = Files.readString(file);
    METHOD.matcher(text).results().forEach(method -> methods.add(method.group(1)));
    for (var parent = SUPERCLASS.matcher(text); parent.find(); ) {
      for (Path source : sources) {
        if (source.endsWith(parent.group(1) + ".java") && !source.equals(file)) {
          addMethods(source, methods);
        }
      }
    }
  }

  private static Pattern glob(String glob) {
    return Pattern.compile(
        Pattern.quote(glob)
            .replace("?", "\\E.\\Q")
            .replace("**/", "\\E(.+/|/)?\\Q")
            .replace("*", "\\E[^/]*\\Q"));
  }
}

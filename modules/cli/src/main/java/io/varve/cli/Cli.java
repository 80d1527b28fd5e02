package io.varve.cli;

import io.varve.cli.connection.NewTokenCommand;
import io.varve.cli.formats.StrictJsonReader;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandGroups;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.NearestCommand;
import io.varve.cli.output.UsageErrors;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.history.HistoryPoint;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.core.JacksonException;

/** The command line: runs one command, and returns an exit code that tells how it ended. */
@Command(
    name = "varve",
    commandListHeading = "",
    addMethodSubcommands = false, // the commands of this class are added last
    description = "A transactional key-value store that keeps its past.",
    footer = {
      "",
      "'varve COMMAND --help' shows the options of a command.",
      "",
      "Exit codes: 0 success, 1 not found, 2 usage error,",
      "3 conflict or failed condition, 4 access denied, 5 unavailable,",
      "6 instances need a restart."
    })
public final class Cli {
  private static final String SERVE = "serve";

  /**
   * The system property that the launcher scripts set. If the property is true, only the command
   * {@code serve} starts a server.
   */
  private static final String REQUIRES_COMMAND = "io.varve.command";

  /** The character that Java substitutes for bytes of an argument that it cannot decode. */
  private static final char UNREADABLE = '\uFFFD';

  /**
   * A shell function that completes keys, and delegates all other completions to picocli's
   * function. The function splits the command line itself, because the shell would also split words
   * at the colons of a URL.
   */
  private static final String KEY_COMPLETION =
      """

      function _complete_varve_keys() {
        local line=${COMP_LINE:0:$COMP_POINT} word previous= command= count=0 each key
        local -a server=()
        word=${line##* }
        for each in ${line% *}; do
          case $previous in --url|--profile|--token-file|--cacert|--cert|--key) server+=("$previous" "$each") ;; esac
          case $each in --url=*|--profile=*|--token-file=*|--cacert=*|--cert=*|--key=*) server+=("$each") ;; esac
          count=$((count + 1))
          [ "$count" -ne 2 ] || command=$each
          previous=$each
        done
        case $count:$command:$previous:$word in
          *:-*:-*) _complete_varve "$@"; return ;;
          *:--prefix:*|*:--start:*|*:--end:*) ;;
          2:*:*:-*) _complete_varve "$@"; return ;;
          2:get:*|2:put:*|2:del:*|2:delete:*|2:history:*|2:ls:*|2:scan:*|2:watch:*|2:diff:*) ;;
          2:log:*|2:blame:*|2:revert:*|2:prune:*|2:erase:*|2:lock:*|2:elect:*) ;;
          *) _complete_varve "$@"; return ;;
        esac
        COMPREPLY=()
        while IFS= read -r key; do
          COMPREPLY+=("$(printf %q "${key#"${word%"${word##*[:=]}"}"}")")
          case $key in */) compopt -o nospace 2>/dev/null ;; esac
        done < <("${line%% *}" complete-key "${server[@]}" -- "$word" 2>/dev/null)
      }
      complete -F _complete_varve_keys -o default varve
      """;

  private final CommandContext context;
  private final @Nullable DirectoryCheck check;

  private Cli(CommandContext context, @Nullable DirectoryCheck check) {
    this.context = context;
    this.check = check;
  }

  /**
   * Runs a command without loading the server's classes, which makes the command start faster. The
   * commands {@code serve}, {@code check}, {@code backup} and {@code restore} need the main class
   * of the server's jar instead.
   */
  public static void main(String[] arguments) {
    disableLibraryLogs();
    System.exit(run(arguments, null, null));
  }

  /** Keeps libraries from writing their logs among the results of a command. */
  public static void disableLibraryLogs() {
    System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    System.setProperty("slf4j.internal.verbosity", "WARN");
  }

  /**
   * Returns the server settings if these command-line arguments ask to start a server, and
   * otherwise an empty result.
   */
  public static Optional<List<String>> serverSettings(String... arguments) {
    List<String> all = List.of(arguments);
    if (!all.isEmpty() && all.getFirst().equals(SERVE)) {
      return Optional.of(withConfigAsSetting(all.subList(1, all.size())))
          .filter(settings -> settings.stream().allMatch(Cli::isSetting));
    }
    boolean serves =
        !Boolean.getBoolean(REQUIRES_COMMAND) && (all.isEmpty() || isSetting(all.getFirst()));
    return serves ? Optional.of(all) : Optional.empty();
  }

  /** Replaces {@code --config FILE} with Spring Boot's setting for it. */
  private static List<String> withConfigAsSetting(List<String> arguments) {
    // This argument overrides the environment variable in which the script and the image name their
    // files, so the argument must include the variable's value.
    String usual = System.getenv().getOrDefault("SPRING_CONFIG_ADDITIONAL_LOCATION", "");
    String setting =
        "--spring.config.additional-location=" + (usual.isEmpty() ? "" : usual + ',') + "file:";
    List<String> settings = new ArrayList<>();
    for (Iterator<String> each = arguments.iterator(); each.hasNext(); ) {
      String argument = each.next();
      String joined =
          argument.equals("--config") && each.hasNext() ? argument + '=' + each.next() : argument;
      // Without a hint, Spring Boot would look for the name with its extension in lower case.
      settings.add(
          joined
              .replaceFirst("^--config=.*(?!\\.[a-z]+$)(\\.(?i:ya?ml|properties))$", "$0[$1]")
              .replaceFirst("^--config=(?=[^-])", Matcher.quoteReplacement(setting)));
    }
    return settings;
  }

  /**
   * Returns whether an argument is a Spring Boot setting. Except for {@code debug} and {@code
   * trace}, the name of every setting contains a dot.
   */
  private static boolean isSetting(String argument) {
    return argument.matches("(?s)--([^=]+\\.[^=]+|debug|trace)(=.*)?");
  }

  /**
   * Returns {@code part}, which is implemented by the server's code, or fails with a usage error if
   * it is null. The part is null if the command was started through {@link #main}.
   */
  static <T> T fromServerJar(@Nullable T part) {
    if (part == null) {
      throw CommandException.usage(
          "This command needs the server's code. Run it with java -jar varve.jar.");
    }
    return part;
  }

  /** Runs a command in this process, and returns its exit code. */
  public static int run(
      String[] arguments, @Nullable DirectoryCheck check, @Nullable BackupCheck backups) {
    // Print each warning of the client on one line, like the other messages.
    System.setProperty("java.util.logging.SimpleFormatter.format", "%5$s%n");
    // These properties keep picocli from searching for classes that no option uses.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    return run(ShellEnvironment.ofProcess(), check, backups, arguments);
  }

  static int run(
      ShellEnvironment shell,
      @Nullable DirectoryCheck check,
      @Nullable BackupCheck backups,
      String... arguments) {
    if (String.join("", arguments).indexOf(UNREADABLE) >= 0) {
      shell.tell(
          "An argument is not valid text in the character set of this shell. Set"
              + " LC_ALL=C.UTF-8, or pass a key as base64:<encoded bytes>.");
      return ExitCode.USAGE.code;
    }
    try (CommandContext context = new CommandContext(shell, backups)) {
      if (arguments.length == 0) {
        commandLine(context, check, commandMethods().toList()).usage(shell.err());
        return ExitCode.USAGE.code;
      }
      return parseAndRun(context, check, arguments);
    }
  }

  private static int parseAndRun(
      CommandContext context, @Nullable DirectoryCheck check, String[] arguments) {
    String first = arguments[0];
    // Setting up all commands takes longer than running most of them.
    boolean needsAll = first.startsWith("-") && !first.equals("--version");
    CommandLine root =
        commandLine(context, check, needsAll ? commandMethods().toList() : commandNamed(first));
    ShellEnvironment shell = context.shell();
    root.setOut(new PrintWriter(shell.out(), true, StandardCharsets.UTF_8));
    root.setErr(new PrintWriter(shell.err(), true, StandardCharsets.UTF_8));
    root.setCaseInsensitiveEnumValuesAllowed(true);
    root.registerConverter(VarveKey.class, Cli::key);
    root.registerConverter(Instant.class, text -> TimeArgument.parse(text, usersClock()));
    root.registerConverter(Duration.class, TimeArgument::parseDuration);
    root.registerConverter(HistoryPoint.class, text -> TimeArgument.parsePoint(text, usersClock()));
    root.setParameterExceptionHandler((e, _) -> UsageErrors.report(e, Cli::commandNames));
    root.setExecutionExceptionHandler((e, _, parsed) -> failed(e, context, parsed));
    root.setExecutionStrategy(Cli::execute);
    return root.execute(arguments);
  }

  /** Returns a clock for instants alone, which need not load the rules of a time zone. */
  static Clock utcClock() {
    return Clock.system(ZoneOffset.UTC);
  }

  static Clock usersClock() {
    return Clock.system(ZoneId.systemDefault());
  }

  private static Stream<Method> commandMethods() {
    return Stream.of(
            KeyCommands.class,
            RangeCommands.class,
            DiskUsageCommand.class,
            AuthorCommands.class,
            RevertCommands.class,
            TagCommands.class,
            ApplyCommands.class,
            EraseCommands.class,
            TransferCommands.class,
            LockCommands.class,
            QueueCommands.class,
            AccessCommands.class,
            AdminCommands.class,
            MemberCommands.class,
            BackupCommands.class,
            Cli.class)
        .flatMap(group -> CommandLine.getCommandMethods(group, null).stream());
  }

  /** Returns the command with this name, or an empty list. Loads only the class that has it. */
  private static List<Method> commandNamed(String name) {
    Class<?> group =
        switch (name) {
          case "get", "put", "del", "delete", "history" -> KeyCommands.class;
          case "ls", "complete-key", "scan", "watch" -> RangeCommands.class;
          case "du" -> DiskUsageCommand.class;
          case "log", "blame" -> AuthorCommands.class;
          case "diff", "revert", "show" -> RevertCommands.class;
          case "tag", "tags" -> TagCommands.class;
          case "apply", "instances" -> ApplyCommands.class;
          case "erase", "erasures" -> EraseCommands.class;
          case "export", "import" -> TransferCommands.class;
          case "lock", "elect" -> LockCommands.class;
          case "locks", "queues", "queue" -> QueueCommands.class;
          case "login", "logout", "whoami", "access" -> AccessCommands.class;
          case "status",
              "prune",
              "drop-idempotency-keys",
              "top",
              "txn",
              "checkpoint",
              "verify",
              "hold",
              "mirrors" ->
              AdminCommands.class;
          case "member" -> MemberCommands.class;
          case "backup", "restore" -> BackupCommands.class;
          default -> Cli.class;
        };
    return CommandLine.getCommandMethods(group, null).stream()
        .filter(method -> names(method.getAnnotation(Command.class)).anyMatch(name::equals))
        .toList();
  }

  private static List<String> commandNames() {
    return commandMethods()
        .map(method -> method.getAnnotation(Command.class))
        .filter(command -> !command.hidden())
        .flatMap(Cli::names)
        .toList();
  }

  private static Stream<String> names(Command command) {
    return Stream.concat(Stream.of(command.name()), Stream.of(command.aliases()));
  }

  private static CommandLine commandLine(
      CommandContext context, @Nullable DirectoryCheck check, List<Method> commands) {
    IFactory factory =
        new IFactory() {
          @Override
          public <K> K create(Class<K> type) throws Exception {
            return type == CommandContext.class
                ? type.cast(context)
                : CommandLine.defaultFactory().create(type);
          }
        };
    CommandLine root = withHelp(new CommandLine(new Cli(context, check), factory));
    OptionSpec version =
        OptionSpec.builder("--version").versionHelp(true).description("Shows the version.").build();
    root.getCommandSpec().addOption(version).version(versionLine());
    root.getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    root.setExpandAtFiles(false); // a key, a value or a message may begin with @
    for (Method method : commands) {
      Command annotation = method.getAnnotation(Command.class);
      CommandLine command = new CommandLine(method, factory);
      boolean isNewToken = annotation.name().equals(NewTokenCommand.COMMAND);
      // These two parse their options themselves.
      command.setUnmatchedOptionsArePositionalParams(isNewToken || annotation.name().equals(SERVE));
      root.addSubcommand(isNewToken ? command : withHelp(command));
    }
    return root;
  }

  private static CommandLine withHelp(CommandLine command) {
    OptionSpec help =
        OptionSpec.builder("-h", "--help").usageHelp(true).description("Shows this help.").build();
    command.getCommandSpec().addOption(help);
    return command;
  }

  private static String versionLine() {
    String version = Cli.class.getPackage().getImplementationVersion(); // null outside of a jar
    return "varve " + (version == null ? "(unpackaged)" : version);
  }

  private static VarveKey key(String text) {
    try {
      return VarveKey.of(KeyEscaping.read(text));
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static int execute(ParseResult parsed) {
    int code = new RunLast().execute(parsed);
    CommandLine last = parsed.asCommandLineList().getLast();
    return last.getExecutionResult() instanceof ExitCode end ? end.code : code;
  }

  private static int failed(Exception e, CommandContext context, ParseResult parsed) {
    CommandException ofLogin =
        e instanceof VarveException failure ? CommandException.behind(failure) : null;
    if (ofLogin != null) {
      return failed(ofLogin, context, parsed);
    }
    Exception cause =
        e instanceof UncheckedIOException && e.getCause() instanceof IOException io ? io : e;
    String message =
        switch (cause) {
          case VarveException call -> context.explain(call);
          case JacksonException json ->
              "The input cannot be read: " + StrictJsonReader.reason(json);
          default -> String.valueOf(cause.getMessage());
        };
    if (cause instanceof IOException && message.contains("Broken pipe")) {
      return ExitCode.OK.code; // the reader, such as head, has seen enough
    }
    if (cause instanceof VarveException refusal
        && refusal.problem().members().get("field") instanceof String field) {
      message += " (" + field + ')';
    }
    context.tell(kindOf(cause) + message.replaceAll("\\p{Cntrl}+", " "));
    if (cause instanceof VarveException refusal) {
      NearestCommand.after(refusal.problem(), parsed).forEach(context::tell);
    }
    return ExitCode.of(cause).code;
  }

  /** Returns the words before a message. The JDK's message about a file is often only its path. */
  private static String kindOf(Exception failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "No such file or directory: ";
      case AccessDeniedException _ -> "Permission denied: ";
      case FileAlreadyExistsException _ -> "The file already exists: ";
      case NotDirectoryException _ -> "Not a directory: ";
      case FileNotFoundException _ -> "Cannot open ";
      case IOException _ -> failure.getClass().getSimpleName() + ": ";
      default -> "";
    };
  }

  /**
   * Reports an invalid argument. This method runs only if {@link #serverSettings} has refused the
   * arguments.
   */
  @Command(
      name = SERVE,
      description = "Starts the server.",
      footer = "By default, it listens on port 8080 and keeps its store in ./data.")
  void serve(
      @Option(
              names = "--config",
              paramLabel = "FILE",
              description = "Read settings from this .yml or .properties file.")
          @Nullable Path unusedConfig,
      @Parameters(
              arity = "0..*",
              paramLabel = "--SETTING=VALUE",
              description = "A server setting, such as --server.port=9090.")
          @Nullable List<String> settings) {
    String wrong =
        (settings == null ? Stream.<String>empty() : settings.stream())
            .filter(setting -> !isSetting(setting))
            .findFirst()
            .orElse(null);
    throw CommandException.usage(
        "'%s' is not a setting. Write settings as in --server.port=9090."
            .formatted(fromServerJar(wrong).replaceFirst("(?s)=.*", "")));
  }

  @Command(name = "version", description = "Shows the version of this program.")
  void version() {
    context.printer().raw((versionLine() + '\n').getBytes(StandardCharsets.UTF_8));
  }

  @Command(name = "help", description = "Shows this help, or the help of a command.")
  int help(@Parameters(arity = "0..1", paramLabel = "COMMAND") @Nullable String command) {
    return command == null
        ? run(context.shell(), check, null, "--help")
        : run(context.shell(), check, null, command, "--help");
  }

  @Command(
      name = "check",
      description =
          "Verifies the data directory of a stopped server, or a checkpoint, without"
              + " changing any file.")
  ExitCode check(
      @Parameters(paramLabel = "DIR", description = "A data directory, or a checkpoint.")
          Path directory,
      @Option(
              names = "--log-dir",
              paramLabel = "DIR",
              description = "The server's varve.log.dir (default: DIR/log).")
          @Nullable Path logs,
      @Option(
              names = "--checkpoint-dir",
              paramLabel = "DIR",
              description = "The server's varve.checkpoint.dir (default: DIR/checkpoints).")
          @Nullable Path checkpoints) {
    boolean isIntact =
        fromServerJar(check)
            .run(
                directory,
                logs == null ? directory.resolve("log") : logs,
                checkpoints == null ? directory.resolve("checkpoints") : checkpoints,
                new PrintStream(context.shell().out(), true, StandardCharsets.UTF_8));
    return isIntact ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "completion", description = "Prints the completion script for bash and zsh.")
  void completion() {
    String script =
        AutoComplete.bash("varve", commandLine(context, check, commandMethods().toList()))
            + KEY_COMPLETION;
    context.printer().raw(script.getBytes(StandardCharsets.UTF_8));
  }

  @Command(
      name = NewTokenCommand.COMMAND,
      description = "Generates a token, and prints the settings that the server needs for it.")
  int newToken(@Parameters(arity = "0..*", paramLabel = "ARGUMENT") @Nullable List<String> words) {
    var out = new PrintStream(context.shell().out(), true, StandardCharsets.UTF_8);
    return NewTokenCommand.run(words == null ? List.of() : words, out, context.shell().err());
  }
}

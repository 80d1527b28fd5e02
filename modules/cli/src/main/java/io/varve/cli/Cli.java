package io.varve.cli;

import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.StorePoint;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command line: runs one command, and returns an exit code that tells how it ended. */
@Command(
    name = "varve",
    addMethodSubcommands = false, // they come last
    description = "A transactional key-value store that keeps its past.",
    footer = {
      "",
      "Without a command, the jar starts the server and takes settings as arguments,",
      "such as --server.port=9090.",
      "",
      "Exit codes: 0 success, 1 not found, 2 usage error,",
      "3 conflict or failed condition, 4 access denied, 5 unavailable."
    })
public final class Cli {
  private static final List<Class<?>> COMMANDS =
      List.of(
          KeyCommands.class,
          RangeCommands.class,
          AuthorCommands.class,
          RevertCommands.class,
          TransferCommands.class,
          AdminCommands.class,
          BackupCommands.class,
          Cli.class);

  private static final Set<String> OPTIONS = Set.of("-h", "--help", "--version");

  private final CommandContext context;
  private final DirectoryCheck check;

  private Cli(CommandContext context, DirectoryCheck check) {
    this.context = context;
    this.check = check;
  }

  /** Whether these arguments of the jar are a command, and not settings of the server. */
  public static boolean isCommand(String[] arguments) {
    return arguments.length > 0
        && (!arguments[0].startsWith("-") || OPTIONS.contains(arguments[0]));
  }

  /** In place of bytes that Java could not read in an argument. */
  private static final char UNREADABLE = '\uFFFD';

  /** Runs a command in this process, and returns its exit code. */
  @SuppressWarnings("SystemOut") // commands print to it
  public static int run(String[] arguments, DirectoryCheck check, BackupCheck backups) {
    // System.out would hide that a pipe is closed.
    var out = new FileOutputStream(FileDescriptor.out);
    return run(
        new ShellEnvironment(System.in, out, System.err, isTerminal(), System.getenv()),
        check,
        backups,
        arguments);
  }

  /** Whether standard error is a terminal. The JDK can tell this only for input and output. */
  @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it is null again without a terminal.
  private static boolean isTerminal() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/2")).startsWith("/dev/pts");
    } catch (IOException _) { // not Linux
      Console console = System.console();
      return console != null && console.isTerminal();
    }
  }

  static int run(
      ShellEnvironment shell, DirectoryCheck check, BackupCheck backups, String... arguments) {
    if (String.join("", arguments).indexOf(UNREADABLE) >= 0) {
      shell
          .err()
          .println(
              "An argument is not valid text in the character set of this shell. Set"
                  + " LC_ALL=C.UTF-8, or pass a key as base64:<encoded bytes>.");
      return ExitCode.USAGE.code;
    }
    String first = arguments.length == 0 ? "--help" : arguments[0];
    try (CommandContext context = new CommandContext(shell, backups)) {
      // Setting up all commands takes longer than running most of them.
      CommandLine root =
          commandLine(context, check, name -> first.startsWith("-") || name.equals(first));
      root.setOut(new PrintWriter(shell.out(), true, StandardCharsets.UTF_8));
      root.setErr(new PrintWriter(shell.err(), true, StandardCharsets.UTF_8));
      root.setCaseInsensitiveEnumValuesAllowed(true);
      root.registerConverter(VarveKey.class, Cli::key);
      Clock clock = Clock.system(ZoneId.systemDefault()); // the user's time and zone
      root.registerConverter(Instant.class, text -> TimeArgument.parse(text, clock));
      root.registerConverter(Duration.class, TimeArgument::parseDuration);
      root.registerConverter(StorePoint.class, text -> TimeArgument.parsePoint(text, clock));
      root.setParameterExceptionHandler((e, _) -> misused(e));
      root.setExecutionExceptionHandler((e, _, _) -> failed(e, shell.err()));
      root.setExecutionStrategy(Cli::execute);
      return root.execute(arguments);
    }
  }

  private static CommandLine commandLine(
      CommandContext context, DirectoryCheck check, Predicate<String> names) {
    IFactory factory =
        new IFactory() {
          @Override
          public <K> K create(Class<K> type) throws Exception {
            return type == CommandContext.class
                ? type.cast(context)
                : CommandLine.defaultFactory().create(type);
          }
        };
    CommandLine root = withVersion(withHelp(new CommandLine(new Cli(context, check), factory)));
    root.setExpandAtFiles(false); // a key, a value or a message may begin with @
    for (Class<?> group : COMMANDS) {
      for (Method method : CommandLine.getCommandMethods(group, null)) {
        String name = method.getAnnotation(Command.class).name();
        if (names.test(name)) {
          CommandLine command = new CommandLine(method, factory);
          root.addSubcommand(
              name.equals(NewTokenCommand.COMMAND)
                  ? command.setUnmatchedOptionsArePositionalParams(true) // it parses them itself
                  : withHelp(command));
        }
      }
    }
    return root;
  }

  private static CommandLine withHelp(CommandLine command) {
    OptionSpec help =
        OptionSpec.builder("-h", "--help").usageHelp(true).description("Shows this help.").build();
    command.getCommandSpec().addOption(help);
    return command;
  }

  private static CommandLine withVersion(CommandLine command) {
    OptionSpec option =
        OptionSpec.builder("--version").versionHelp(true).description("Shows the version.").build();
    String version = Cli.class.getPackage().getImplementationVersion(); // null outside of a jar
    command
        .getCommandSpec()
        .addOption(option)
        .version("varve " + (version == null ? "(unpackaged)" : version));
    return command;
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

  /** Reports wrong usage, without the value of an unknown option, which may be a token. */
  private static int misused(ParameterException e) {
    CommandLine command = e.getCommandLine();
    String message =
        e instanceof UnmatchedArgumentException unmatched
            ? "Unknown argument: " + unmatched.getUnmatched().getFirst().replaceFirst("=.*", "")
            : e.getMessage();
    command.getErr().println(KeyEscaping.forTerminal(String.valueOf(message)));
    command.getErr().println("See: " + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE.code;
  }

  private static int failed(Exception e, PrintStream err) {
    Exception cause =
        e instanceof UncheckedIOException && e.getCause() instanceof IOException io ? io : e;
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof IOException && message.contains("Broken pipe")) {
      return ExitCode.OK.code; // the reader, such as head, has seen enough
    }
    if (cause instanceof VarveException refusal
        && refusal.problem().members().get("field") instanceof String field) {
      message += " (" + field + ')';
    }
    String kind = cause instanceof IOException ? cause.getClass().getSimpleName() + ": " : "";
    err.println(kind + KeyEscaping.forTerminal(message.replaceAll("\\p{Cntrl}+", " ")));
    return ExitCode.of(cause).code;
  }

  @Command(
      name = "check",
      description = "Verifies the files of a stopped server, or a checkpoint, and changes nothing.")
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
        check.run(
            directory,
            logs == null ? directory.resolve("log") : logs,
            checkpoints == null ? directory.resolve("checkpoints") : checkpoints,
            new PrintStream(context.shell().out(), true, StandardCharsets.UTF_8));
    return isIntact ? ExitCode.OK : ExitCode.CONFLICT;
  }

  @Command(name = "completion", description = "Prints the completion script for bash and zsh.")
  void completion() {
    String script = AutoComplete.bash("varve", commandLine(context, check, _ -> true));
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

package io.varve;

import io.varve.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * SeaweedFS as an S3 server on loopback, with one bucket and one user. It can be killed, and
 * started again on the same files and ports. Used by one thread at a time.
 */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String ACCESS_KEY = "varve-test";
  public static final String SECRET_KEY = "secret-of-the-s3-server";

  /** Gives a JVM the credentials, through the default chain of the SDK. */
  public static final List<String> JVM_CREDENTIALS =
      List.of("-Daws.accessKeyId=" + ACCESS_KEY, "-Daws.secretAccessKey=" + SECRET_KEY);

  /** Where {@code .ci/run} installs the program. */
  private static final String INSTALLED = "target/seaweedfs/bin";

  /** The server ends by itself after this time, in case its JVM was killed. */
  private static final Duration MAX_LIFE = Duration.ofHours(2);

  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");

  private final Path directory;
  private final List<Integer> ports = FreePorts.find(2 * SERVICES.size());
  private volatile @Nullable Process process;

  /** Chooses the ports, and starts nothing. The files and the log go into {@code directory}. */
  public S3Server(Path directory) {
    this.directory = directory.toAbsolutePath();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Skips the test if SeaweedFS is missing, except in CI, where its start then fails. */
  public static void assumeInstalled() {
    Assumptions.assumeTrue(
        "true".equals(System.getenv("CI")) || program().isPresent(),
        "needs weed of SeaweedFS in " + INSTALLED + " or on the path");
  }

  private static Optional<Path> program() {
    return Stream.of(INSTALLED, System.getenv("PATH"))
        .flatMap(path -> Stream.of(path.split(File.pathSeparator, -1)))
        .map(found -> Path.of(found, "weed").toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Starts the server, and returns once it has stored an object. */
  public void start() throws IOException, InterruptedException {
    Files.writeString(
        Files.createDirectories(directory).resolve("users.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(ACCESS_KEY, SECRET_KEY));
    Process started =
        new ProcessBuilder(command())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
    process = started;
    Instant deadline = Instant.now().plus(PATIENCE);
    try (S3Client s3 = client()) {
      while (!isWritable(s3)) {
        if (!started.isAlive() || Instant.now().isAfter(deadline)) {
          close();
          throw new IOException("SeaweedFS has not started:\n" + Files.readString(log()));
        }
        Thread.sleep(100);
      }
    }
  }

  private List<String> command() throws IOException {
    Path weed =
        program()
            .orElseThrow(() -> new IOException("There is no weed in " + INSTALLED + " or PATH."));
    List<String> command =
        new ArrayList<>(
            List.of("timeout", "--signal=KILL", MAX_LIFE.toSeconds() + "s", weed.toString()));
    command.addAll(
        List.of(
            "server",
            "-dir=" + directory,
            "-ip=127.0.0.1",
            "-ip.bind=127.0.0.1",
            "-master.telemetry=false",
            "-master.raftHashicorp",
            "-master.electionTimeout=300ms",
            "-master.heartbeatInterval=100ms",
            "-master.volumeSizeLimitMB=4000",
            "-volume.max=100",
            "-volume.preStopSeconds=0",
            "-filer",
            "-s3",
            "-s3.config=users.json",
            "-s3.port.iceberg=0"));
    for (int i = 0; i < SERVICES.size(); i++) {
      command.add("-" + SERVICES.get(i) + ".port=" + ports.get(2 * i));
      command.add("-" + SERVICES.get(i) + ".port.grpc=" + ports.get(2 * i + 1));
    }
    return command;
  }

  private Path log() {
    return directory.resolve("weed.log");
  }

  private static boolean isWritable(S3Client s3) {
    try {
      if (s3.listBuckets().buckets().isEmpty()) {
        var _ = s3.createBucket(request -> request.bucket(BUCKET));
      }
      var _ =
          s3.putObject(request -> request.bucket(BUCKET).key("ready"), RequestBody.fromString("1"));
      return true;
    } catch (SdkException _) {
      return false;
    }
  }

  public int port() {
    return ports.getFirst();
  }

  /** The value for {@code varve.backup.endpoint}. */
  public String endpoint() {
    return "http://127.0.0.1:" + port();
  }

  /** Returns a new client with all rights, which the caller closes. */
  public S3Client client() {
    return S3Client.builder()
        .endpointOverride(URI.create(endpoint()))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsBasicCredentials.create(ACCESS_KEY, SECRET_KEY))
        .build();
  }

  /** Ends the server as {@code kill -9} does, and waits for that. */
  public void kill() {
    Process running = process;
    if (running != null) {
      // The process is timeout, which ends when its child has.
      running.descendants().forEach(ProcessHandle::destroyForcibly);
      var _ = running.onExit().join();
    }
  }

  @Override
  public void close() {
    kill();
  }
}

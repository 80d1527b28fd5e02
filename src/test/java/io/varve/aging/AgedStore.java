package io.varve.aging;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.OncePerBuild;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import io.varve.client.admin.EraseOptions;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.mvcc.schema.StoreFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/**
 * A store that three teams have used for the last 90 days, with default settings. Below its prefix,
 * each team has releases in {@code config/}, expired {@code sessions/}, the lock {@code
 * locks/cron}, and the queue {@code mail}, whose jobs are finished.
 *
 * <p>Each team begins with release 41. The team {@code web} then releases daily, {@code data}
 * weekly, and {@code pay} never again. On day 60, the old value of {@link #ERASED_KEY} is erased.
 */
public final class AgedStore {
  public static final int DAYS = 90;
  public static final String ERASED_KEY = "data/secrets/smtp";

  private static final int FIRST_RELEASE = 41;
  private static final int ERASURE_DAY = 60;
  private static final int SHIFTS_PER_DAY = 4;
  private static final int USERS_PER_SHIFT = 3;
  private static final Map<Account, Integer> DAYS_PER_RELEASE =
      Map.of(Account.WEB, 1, Account.DATA, 7, Account.PAY, DAYS);

  private final AgingServer server;
  private final FastClock clock;
  private final Map<Account, VarveClient> clients = new EnumMap<>(Account.class);

  private AgedStore(AgingServer server, FastClock clock) {
    this.server = server;
    this.clock = clock;
  }

  /** Copies the store into a new data directory. Builds the store first, unless it is cached. */
  public static void copyTo(Path dataDirectory) throws IOException {
    String name = "aged-store-" + version();
    Path cache = Path.of("target", name).toAbsolutePath();
    OncePerBuild.run(name, name, () -> build(cache));
    FileSystemUtils.copyRecursively(cache, dataDirectory);
  }

  /** Includes the date, because the first prune would remove the last week of an older copy. */
  private static String version() throws IOException {
    String inputs =
        StoreFormat.NEWEST
            + Files.readString(Path.of("docs/reference/on-disk-format.md"))
            + Files.readString(Path.of("src/test/java/io/varve/aging/AgedStore.java"));
    return LocalDate.now(ZoneOffset.UTC) + "-" + Integer.toHexString(inputs.hashCode());
  }

  private static void build(Path directory) {
    var _ = FileSystemUtils.deleteRecursively(directory.toFile());
    List<String> settings = new ArrayList<>(List.of("--varve.security.mode=token"));
    for (Account account : Account.values()) {
      String token = "--varve.security.tokens." + account.id();
      settings.add(token + ".sha256=" + account.tokenHash());
      settings.add(token + ".roles=admin,writer");
    }
    FastClock clock = new FastClock();
    clock.skip(Duration.ofDays(-DAYS));
    try (var server = new AgingServer(directory, clock, settings.toArray(String[]::new))) {
      new AgedStore(server, clock).age();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private void age() throws InterruptedException {
    try {
      var _ = client(Account.DATA).put(ERASED_KEY, "leaked password");
      var _ = client(Account.PAY).put("pay/config/timeout", "30s");
      var _ = client(Account.PAY).put("pay/config/retries", "3");
      for (int day = 0; day < DAYS; day++) {
        live(day);
      }
    } finally {
      clients.values().forEach(VarveClient::close);
    }
  }

  private void live(int day) throws InterruptedException {
    for (Account team : Account.TEAMS) {
      int period = DAYS_PER_RELEASE.getOrDefault(team, DAYS);
      if (day % period == 0) {
        release(team, FIRST_RELEASE + day / period);
      }
    }
    if (day == ERASURE_DAY) {
      erase();
    }
    for (int shift = day * SHIFTS_PER_DAY; shift < (day + 1) * SHIFTS_PER_DAY; shift++) {
      for (Account team : Account.TEAMS) {
        serveUsers(team, shift);
        HttpTeam.workUnderLock(client(team), team.prefix());
      }
      clock.skip(Duration.ofDays(1).dividedBy(SHIFTS_PER_DAY));
      server.runJobs();
    }
  }

  private void release(Account team, int number) {
    var _ =
        client(team)
            .withMessage("Release " + number)
            .batch(
                VarveOperation.put(team.prefix() + "config/release", Integer.toString(number)),
                VarveOperation.put(
                    team.prefix() + "config/pool-size", Integer.toString(10 + number % 7)));
  }

  private void serveUsers(Account team, int shift) throws InterruptedException {
    VarveQueue mail = client(team).queue(team.prefix() + "mail");
    try (QueueConsumer worker = mail.consumer()) {
      for (int user = 0; user < USERS_PER_SHIFT; user++) {
        VarveValue session = VarveValue.text("user " + user).expiringAfter(Duration.ofMinutes(30));
        var _ = client(team).put(team.prefix() + "sessions/" + shift + "-" + user, session);
        var _ = mail.add(VarveValue.text("Welcome, user " + user));
        try (QueueJob job = worker.poll(PATIENCE).orElseThrow()) {
          assertThat(job.acknowledge()).isTrue();
        }
      }
    }
  }

  private void erase() {
    var _ = client(Account.DATA).withMessage("Rotate the password").put(ERASED_KEY, "new password");
    VarveAdmin admin = client(Account.ADMIN).admin();
    var _ = admin.erase(EraseOptions.key(ERASED_KEY));
    await().atMost(PATIENCE).until(() -> admin.erasures().getFirst().done());
  }

  private VarveClient client(Account account) {
    return clients.computeIfAbsent(
        account, _ -> VarveClient.builder(server.url()).token(account.token()).build());
  }
}

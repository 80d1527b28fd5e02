package io.varve.faults.cluster;

import io.varve.faults.cluster.ClusterWorkload.Client;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Accounts among which money is moved: however it goes, there is always the same amount of it. */
final class Bank {
  private static final int ACCOUNTS = 10;
  private static final int EACH = 100;
  private static final int OK = 200;
  private static final Pattern ENTRY =
      Pattern.compile("\"value\":\"(-?[0-9]+)\",\"contentType\":[^}]*?\"revision\":([0-9]+)");

  private final AtomicLong transfers = new AtomicLong();
  private final AtomicLong audits = new AtomicLong();

  private record Account(int amount, long revision) {}

  /** Puts the money there, and does not give up before that. */
  void open(Client client) {
    List<String> puts = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      puts.add(put(i, EACH));
    }
    boolean isOpen = false;
    while (!isOpen) {
      try {
        String body = "{\"success\":[" + String.join(",", puts) + "]}";
        isOpen = client.post("/v1/txn", body).statusCode() == OK;
      } catch (IOException _) {
        // Again: it writes the same.
      }
    }
  }

  long transfers() {
    return transfers.get();
  }

  long audits() {
    return audits.get();
  }

  private static String key(int account) {
    return "\"key\":\"bank/" + account + "\"";
  }

  private static String put(int account, int amount) {
    return "{\"put\":{"
        + key(account)
        + ",\"value\":\""
        + amount
        + "\",\"contentType\":\"text/plain\"}}";
  }

  private static List<Account> read(Client client, int... accounts) throws IOException {
    List<String> gets = new ArrayList<>();
    for (int account : accounts) {
      gets.add("{\"get\":{" + key(account) + "}}");
    }
    HttpResponse<String> response =
        client.post("/v1/txn", "{\"success\":[" + String.join(",", gets) + "]}");
    List<Account> found = new ArrayList<>();
    Matcher entries = ENTRY.matcher(response.statusCode() == OK ? response.body() : "");
    while (entries.find()) {
      found.add(new Account(Integer.parseInt(entries.group(1)), Long.parseLong(entries.group(2))));
    }
    return found;
  }

  /** Moves some of the money of one account to another, unless either has changed meanwhile. */
  void transfer(Client client) throws IOException {
    int from = client.nextInt(ACCOUNTS);
    int to = (from + 1 + client.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    List<Account> before = read(client, from, to);
    if (before.size() != 2) {
      return;
    }
    int amount = 1 + client.nextInt(EACH / 10);
    String body =
        "{\"compare\":["
            + unchanged(from, before.getFirst())
            + ","
            + unchanged(to, before.getLast())
            + "],\"success\":["
            + put(from, before.getFirst().amount - amount)
            + ","
            + put(to, before.getLast().amount + amount)
            + "]}";
    HttpResponse<String> response;
    try {
      response = client.post("/v1/txn", body);
    } catch (IOException e) {
      client.noResponse(e);
      throw e;
    }
    if (response.statusCode() == OK && response.body().contains("\"succeeded\":true")) {
      transfers.incrementAndGet();
    }
  }

  private static String unchanged(int account, Account before) {
    return "{" + key(account) + ",\"revision\":{\"eq\":" + before.revision + "}}";
  }

  /** Counts all of the money. */
  void audit(Client client) throws IOException {
    int[] all = new int[ACCOUNTS];
    for (int i = 0; i < ACCOUNTS; i++) {
      all[i] = i;
    }
    List<Account> found = read(client, all);
    int sum = found.stream().mapToInt(Account::amount).sum();
    if (found.size() == ACCOUNTS && sum == ACCOUNTS * EACH) {
      audits.incrementAndGet();
    } else if (!found.isEmpty()) {
      client.wrong("The bank had " + sum + " in " + found.size() + " accounts.");
    }
  }
}

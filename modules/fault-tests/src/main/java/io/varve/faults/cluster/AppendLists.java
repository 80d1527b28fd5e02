package io.varve.faults.cluster;

import io.varve.faults.cluster.ClusterWorkload.Client;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists to which every client appends: each id that was acknowledged must be there once, in the
 * order of the revisions, and be seen by whoever reads after that.
 */
final class AppendLists {
  private static final int IDS_TOGETHER = 300;
  private static final int LISTS = 5;
  private static final int RECENT = 100;
  private static final int AT_LEAST_ONE_IN = 4;
  private static final int OK = 200;
  private static final int CREATED = 201;
  private static final int NOT_FOUND = 404;
  private static final Pattern REVISION = Pattern.compile("\"revision\":([0-9]+)");

  private final AtomicInteger ids = new AtomicInteger();
  private final Map<Integer, Long> acknowledged = new ConcurrentHashMap<>();
  private final Deque<Integer> recent = new ConcurrentLinkedDeque<>();
  private final AtomicLong reads = new AtomicLong();

  private static String path(int id) {
    return "/v1/kv/lists/" + id / IDS_TOGETHER + "/" + id % LISTS;
  }

  long acknowledged() {
    return acknowledged.size();
  }

  long reads() {
    return reads.get();
  }

  /** Reads a list, and writes it with one more id unless somebody was faster. */
  void append(Client client) throws IOException {
    int id = ids.incrementAndGet();
    HttpResponse<String> before = client.get(path(id));
    if (before.statusCode() != OK && before.statusCode() != NOT_FOUND) {
      return;
    }
    boolean isNew = before.statusCode() == NOT_FOUND;
    HttpRequest.Builder put =
        HttpRequest.newBuilder()
            .header("Content-Type", "text/plain")
            .PUT(HttpRequest.BodyPublishers.ofString(isNew ? "" + id : before.body() + "," + id));
    if (isNew) {
      put.header("If-None-Match", "*");
    } else {
      put.header("If-Match", before.headers().firstValue("ETag").orElseThrow());
    }
    HttpResponse<String> response;
    try {
      response = client.send(put, path(id));
    } catch (IOException e) {
      client.noResponse(e);
      throw e;
    }
    Matcher revision = REVISION.matcher(response.body());
    if ((response.statusCode() == OK || response.statusCode() == CREATED) && revision.find()) {
      acknowledged.put(id, Long.parseLong(revision.group(1)));
      recent.addLast(id);
      if (recent.size() > RECENT) {
        recent.removeFirst();
      }
    } else if (response.body().contains("\"outcome\":\"unknown\"")) {
      client.unknownOutcome();
    }
  }

  /** Reads the list of the last append, in one of the ways that must show that append. */
  void read(Client client) throws IOException {
    read(client, client.nextInt(AT_LEAST_ONE_IN) != 0);
  }

  /** Reads the list of the last append without naming its revision. */
  void readLinearizably(Client client) throws IOException {
    read(client, true);
  }

  private void read(Client client, boolean isLinearizable) throws IOException {
    Integer id = recent.peekLast();
    if (id == null) {
      return;
    }
    Long revision = acknowledged.get(id);
    String how = isLinearizable ? "" : "?atLeast=" + revision;
    HttpResponse<String> response = client.get(path(id) + how);
    if (response.statusCode() == OK && has(response.body(), id)) {
      reads.incrementAndGet();
    } else if (response.statusCode() == OK || response.statusCode() == NOT_FOUND) {
      client.wrong("A read" + how + " missed id " + id + " of revision " + revision + ".");
    }
  }

  private static boolean has(String list, int id) {
    return ids(list).contains(id);
  }

  private static List<Integer> ids(String list) {
    return Arrays.stream(list.split(",", -1)).map(Integer::valueOf).toList();
  }

  /** Reads everything, when nobody writes any more. */
  void check(Client client) throws IOException {
    Set<Long> revisions = new HashSet<>(acknowledged.values());
    if (revisions.size() != acknowledged.size()) {
      client.wrong("A revision was given to two writes.");
    }
    Map<String, List<Integer>> found = new HashMap<>();
    for (int id = 0; id <= ids.get(); id++) {
      String path = path(id);
      if (!found.containsKey(path)) {
        HttpResponse<String> response = client.get(path);
        if (response.statusCode() != OK && response.statusCode() != NOT_FOUND) {
          client.wrong(path + " cannot be read, so the lists are not checked: " + response.body());
          return;
        }
        found.put(path, response.statusCode() == OK ? ids(response.body()) : List.of());
      }
    }
    acknowledged.forEach(
        (id, revision) -> {
          if (!found.getOrDefault(path(id), List.of()).contains(id)) {
            client.wrong("Id " + id + " of revision " + revision + " is lost.");
          }
        });
    found.forEach((path, list) -> checkOrder(client, path, list));
  }

  private void checkOrder(Client client, String path, List<Integer> list) {
    if (new HashSet<>(list).size() != list.size()) {
      client.wrong("An id is twice in " + path + ".");
    }
    List<Long> revisions = new ArrayList<>();
    for (int id : list) {
      if (acknowledged.containsKey(id)) {
        revisions.add(acknowledged.get(id));
      }
    }
    if (!revisions.equals(revisions.stream().sorted().toList())) {
      client.wrong("The ids of " + path + " are not in the order of their revisions.");
    }
  }
}

package io.varve.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds locks and queues by the names of their keys, and skips large folders. An instance serves a
 * single search.
 */
final class DiscoveryScan {
  /*
   * Keys are strings with one character for each byte here, so they sort as on the server. docs/reference/locks-and-queues.md describes the search.
   */
  static final int PAGE_KEYS = 1_000;

  private static final int MAX_PAGES = 200;
  private static final Pattern OWN_FOLDER =
      Pattern.compile("(?s)(.+?)/_(leases|jobs|dead|claims|deliveries|errors)/");

  /** Sorts after every key. */
  private static final String END = "\u0100";

  private final HttpTransport transport;
  private final EntryReader reader;
  private final boolean readsAll;
  private final Set<String> locks = new TreeSet<>();
  private final Set<String> queues = new TreeSet<>();
  private final List<String> skipped = new ArrayList<>();
  private @Nullable VarveKey stoppedAt;
  private int pages;

  DiscoveryScan(HttpTransport transport, EntryReader reader, boolean readsAll) {
    this.transport = transport;
    this.reader = reader;
    this.readsAll = readsAll;
  }

  DiscoveryResult run(String prefix) {
    Scan all = Scan.prefix(prefix);
    String start = text(all.prefix(), "");
    String end = text(all.upperBound(), END);
    try {
      search(start, end, start.length());
    } catch (ForbiddenException e) {
      if (!searchGranted(start, end)) {
        throw e;
      }
    }
    return new DiscoveryResult(List.copyOf(locks), List.copyOf(queues), skipped, stoppedAt);
  }

  /**
   * Searches the parts of a range that the caller may read, and returns whether the caller may read
   * any part.
   */
  private boolean searchGranted(String start, String end) {
    boolean isGranted = false;
    JsonNode actions =
        transport.send(Call.read("/v1/caller")).read(caller -> caller.path("actions"));
    for (JsonNode action : actions) {
      if (action.path("action").asString("").equals("read")) {
        for (JsonNode range : action.path("ranges")) {
          String from = text(ResponseJson.keyOrNull(range, "start"), "");
          String to = text(ResponseJson.keyOrNull(range, "end"), END);
          from = from.compareTo(start) < 0 ? start : from;
          to = to.compareTo(end) > 0 ? end : to;
          isGranted |= from.compareTo(to) < 0;
          search(from, to, from.length());
        }
      }
    }
    return isGranted;
  }

  /** Searches a range. Only a folder with more than {@code depth} bytes may be skipped. */
  private void search(String start, String end, int depth) {
    String next = start;
    while (next.compareTo(end) < 0 && stoppedAt == null) {
      if (++pages > MAX_PAGES && !readsAll) {
        stoppedAt = key(next);
        return;
      }
      Scan range = Scan.range(next.isEmpty() ? null : key(next), end.equals(END) ? null : key(end));
      List<String> page =
          reader
              .keys(range.pageSize(PAGE_KEYS))
              .limit(PAGE_KEYS)
              .map(key -> text(key, ""))
              .toList();
      boolean hasFound = false;
      for (String key : page) {
        hasFound |= collect(key);
      }
      next = page.size() < PAGE_KEYS ? end : after(page, hasFound, depth);
    }
  }

  private boolean collect(String key) {
    Matcher own = OWN_FOLDER.matcher(key);
    String name = own.lookingAt() ? Utf8.decode(key(own.group(1)).array()) : null;
    if (name == null) {
      return false;
    }
    switch (own.group(2)) {
      case "leases" -> locks.add(name);
      case "jobs", "dead" -> queues.add(name);
      default -> {} // these keys can outlast their job
    }
    return true;
  }

  /** Returns where the search continues after a full page. */
  private String after(List<String> page, boolean hasFound, int depth) {
    String last = page.get(page.size() - 1);
    Matcher own = OWN_FOLDER.matcher(last);
    if (own.lookingAt()) {
      return afterFolder(own.group());
    }
    String folder = last.substring(0, last.lastIndexOf('/') + 1);
    while (!page.get(0).startsWith(folder)) {
      folder = folder.substring(0, folder.lastIndexOf('/', folder.length() - 2) + 1);
    }
    if (hasFound || readsAll || folder.length() <= depth) {
      return last + '\0';
    }
    skipped.add(key(folder).toString());
    // The folder may itself be a lock or a queue. The backtick follows the underscore.
    String ownKeys = folder + '_';
    search(ownKeys.compareTo(last) > 0 ? ownKeys : last + '\0', folder + '`', folder.length());
    return afterFolder(folder);
  }

  /** Returns the first key after all keys of a folder. In ASCII, the digit 0 follows the slash. */
  private static String afterFolder(String folder) {
    return folder.substring(0, folder.length() - 1) + '0';
  }

  private static String text(@Nullable VarveKey key, String otherwise) {
    return key == null ? otherwise : new String(key.array(), StandardCharsets.ISO_8859_1);
  }

  private static VarveKey key(String text) {
    return VarveKey.of(text.getBytes(StandardCharsets.ISO_8859_1));
  }
}

package io.varve.cli.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.cli.files.DraftFile;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;

/**
 * A directory that has a file for each key of a prefix. Hidden files, such as {@code .git}, and the
 * leftovers of editors and systems are not part of it. Links are refused, except those of a volume
 * that Kubernetes has mounted.
 *
 * <p>A byte that a file name cannot safely have is written as {@code %XX}. {@code %_} stands for no
 * byte: it names an empty segment, tells the key {@code a} from the folder of {@code a/b}, and the
 * key {@code a~} from a leftover.
 */
public record KeyDirectory(Path root, VarveKey prefix) {
  private static final String NOTHING = "%_";
  private static final Pattern ESCAPE = Pattern.compile("%(?:_|([0-9A-F]{2}))");
  private static final Pattern UNSAFE =
      Pattern.compile("(?<![^/])\\.|%(?=_|[0-9A-F]{2})|[\\x00-\\x1f\\x7f\\\\:*?\"<>|]");
  private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7f]");

  private static final Pattern LEFTOVER =
      Pattern.compile(
          "(?is)(.*(~|\\.(bak|orig|rej|sw[op]|tmp|save|dpkg-\\w+|rpm(new|save))|:Zone\\.Identifier)|#.*#|~\\$.*|(eh)?thumbs\\.db|desktop\\.ini|Icon\r"
              + "|__MACOSX|\\$RECYCLE\\.BIN|lost\\+found)(?<!%_)");

  /** In a mounted ConfigMap or Secret, the link to the hidden directory with the current files. */
  private static final String MOUNTED = "..data";

  /**
   * What a directory has.
   *
   * @param files the file of each key
   * @param leftOut the names of the hidden files and the leftovers
   * @param spared the keys that leftovers would name. A release leaves them as they are, because
   *     such a file may be a real one
   */
  public record Listing(
      SortedMap<VarveKey, Path> files, SortedSet<Path> leftOut, Set<VarveKey> spared) {}

  public KeyDirectory {
    if (!bytesAsText(prefix.bytes()).endsWith("/")) {
      throw CommandException.usage(
          "End the prefix with a slash, as in %s/. Otherwise it also has the keys of neighbors with longer names."
              .formatted(prefix));
    }
  }

  /** Reads the names of all files. */
  public Listing list() throws IOException {
    if (!Files.isDirectory(root)) {
      throw CommandException.usage(root + " is not a directory.");
    }
    var listing = new Listing(new TreeMap<>(), new TreeSet<>(), new HashSet<>());
    Path version = mountedVersion();
    for (Path path : childrenOf(root)) {
      Path name = root.relativize(path);
      if (version == null) {
        collect(path, name, listing);
      } else if (!name.toString().startsWith("..")) { // Kubernetes keeps such names for itself
        boolean isMounted =
            Files.isSymbolicLink(path)
                && Files.readSymbolicLink(path).equals(Path.of(MOUNTED).resolve(name));
        collect(isMounted ? version.resolve(name) : path, name, listing);
      }
    }
    return listing;
  }

  /**
   * Returns the directory that has the files of a mounted volume, or null. The link is read once,
   * so that an update of the volume cannot mix two versions.
   */
  private @Nullable Path mountedVersion() throws IOException {
    Path link = root.resolve(MOUNTED);
    String name = Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "";
    Path version = root.resolve(name);
    return name.matches("\\.\\.[\\w.]+") && Files.isDirectory(version, LinkOption.NOFOLLOW_LINKS)
        ? version
        : null;
  }

  private void collect(Path path, Path name, Listing listing) throws IOException {
    if (isLeftOut(name)) {
      listing.leftOut().add(name);
      if (!isHidden(name)) {
        listing.spared().add(keyOf(name));
      }
    } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path child : childrenOf(path)) {
        collect(child, name.resolve(path.relativize(child)), listing);
      }
    } else if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandException.usage(
          path
              + " is a link or a special file, which could lead out of the directory. Replace it"
              + " with a file.");
    } else if (listing.files().putIfAbsent(keyOf(name), path) != null) {
      throw CommandException.usage(
          "%s and %s name the same key. Remove one of them."
              .formatted(listing.files().get(keyOf(name)), path));
    }
  }

  private static List<Path> childrenOf(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  private static boolean isHidden(Path path) {
    return String.valueOf(path.getFileName()).startsWith(".");
  }

  private static boolean isLeftOut(Path path) {
    return isHidden(path) || LEFTOVER.matcher(String.valueOf(path.getFileName())).matches();
  }

  private VarveKey keyOf(Path file) {
    String name = file.toString().replace(File.separatorChar, '/');
    if (name.indexOf('\uFFFD') >= 0) {
      throw CommandException.usage(
          "The name of "
              + root.resolve(file)
              + " is not valid text in the character set of this shell. Set LC_ALL=C.UTF-8.");
    }
    String rest =
        ESCAPE
            .matcher(bytesAsText(name.getBytes(UTF_8)))
            .replaceAll(
                found ->
                    found.group(1) == null
                        ? ""
                        : Matcher.quoteReplacement(
                            Character.toString(HexFormat.fromHexDigits(found.group(1)))));
    return VarveKey.of((bytesAsText(prefix.bytes()) + rest).getBytes(ISO_8859_1));
  }

  /**
   * Makes the directory equal to the entries, which are in key order, and returns their number. No
   * file changes until all entries are written to a hidden directory.
   *
   * @param replaces whether the directory may have files, which are all replaced or deleted
   */
  public long write(Iterator<VarveEntry> entries, boolean replaces) throws IOException {
    Files.createDirectories(root);
    Collection<Path> old = list().files().values();
    if (!old.isEmpty() && !replaces) {
      throw CommandException.usage(
          "%s is not empty. To replace its files, and to delete the files that have no key, add --force."
              .formatted(root));
    }
    var draft = new KeyDirectory(Files.createTempDirectory(root, ".export-"), prefix);
    try {
      Set<VarveKey> written = new HashSet<>();
      while (entries.hasNext()) {
        VarveEntry entry = entries.next();
        draft.add(entry);
        written.add(entry.key());
      }
      SortedMap<VarveKey, Path> files = draft.list().files();
      if (!files.keySet().equals(written)) {
        throw CommandException.usage(
            "This file system does not tell all keys apart. Export to a .ndjson file instead.");
      } else if (files.isEmpty() && !old.isEmpty()) {
        throw new CommandException(
            ExitCode.NOT_FOUND,
            "The prefix has no keys, so the files were left alone. Check its spelling with varve"
                + " ls.");
      }
      clear(root, draft.root);
      for (Path file : files.values()) {
        Path target = root.resolve(draft.root.relativize(file));
        PathUtils.createParentDirectories(target);
        Files.move(file, target);
      }
      return files.size();
    } finally {
      PathUtils.deleteDirectory(draft.root);
    }
  }

  /**
   * Makes way for the content of {@code draft}. Its files get the permissions of the files that
   * they replace, and the folders that they need stay.
   */
  private static void clear(Path directory, Path draft) throws IOException {
    for (Path path : childrenOf(directory)) {
      if (isLeftOut(path)) {
        continue;
      }
      Path successor = draft.resolve(directory.relativize(path));
      if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
        clear(path, successor);
        if (!Files.isDirectory(successor) && PathUtils.isEmptyDirectory(path)) {
          Files.delete(path);
        }
      } else {
        DraftFile.copyMode(path, successor);
        Files.delete(path);
      }
    }
  }

  /**
   * No segment is empty, begins with a dot or has a separator, so the path stays in the directory.
   */
  private void add(VarveEntry entry) throws IOException {
    Path path = root;
    for (String segment : nameOf(entry.key()).split("/", -1)) {
      if (Files.isRegularFile(path)) {
        Files.move(path, Path.of(path + NOTHING));
      }
      path =
          Files.createDirectories(path)
              .resolve(
                  segment.isEmpty() || LEFTOVER.matcher(segment).matches()
                      ? segment + NOTHING
                      : segment);
    }
    Files.write(path, entry.value().bytes(), StandardOpenOption.CREATE_NEW);
  }

  private String nameOf(VarveKey key) {
    String escaped = escape(UNSAFE, bytesAsText(key.bytes()).substring(prefix.bytes().length));
    String text = new String(escaped.getBytes(ISO_8859_1), UTF_8);
    return text.indexOf('\uFFFD') < 0 ? text : escape(NOT_ASCII, escaped);
  }

  private static String escape(Pattern bytes, String text) {
    return bytes
        .matcher(text)
        .replaceAll(
            found ->
                "%" + HexFormat.of().withUpperCase().toHexDigits((byte) found.group().charAt(0)));
  }

  private static String bytesAsText(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}

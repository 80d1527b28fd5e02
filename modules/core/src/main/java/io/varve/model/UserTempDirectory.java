package io.varve.model;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * The directory {@code varve-<user>} for temporary files that all processes of a user share. The
 * files are shared because per-process files would be left behind whenever a process is killed.
 */
public final class UserTempDirectory {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private UserTempDirectory() {}

  /** Whether the file system supports owners, which this directory requires. */
  public static boolean isSupported() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  }

  /** The path of the directory, whether it exists or not. */
  public static Path path() {
    String user = System.getProperty("user.name", "").replaceAll("[^A-Za-z0-9._-]", "_");
    return Path.of(System.getProperty("java.io.tmpdir"), "varve-" + user).toAbsolutePath();
  }

  /**
   * Creates the directory if it is missing. Throws if it is not a directory, or if it belongs to or
   * is accessible to other users, because any user may have created the directory first.
   */
  public static void make(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } catch (FileAlreadyExistsException _) {
      // Checked below.
    }
    PosixFileAttributes found = attributes(directory);
    if (!found.isDirectory() || !found.permissions().equals(OWNER_ONLY)) {
      throw new IOException("It is not a directory with the permissions rwx------.");
    }
    Path mine = Files.createTempFile(directory, "owner", null);
    try {
      // Checked after the file was created: other users cannot replace a directory that is ours.
      if (!attributes(directory).owner().equals(attributes(mine).owner())) {
        throw new IOException("It belongs to another user.");
      }
    } finally {
      Files.delete(mine);
    }
  }

  private static PosixFileAttributes attributes(Path path) throws IOException {
    return Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }
}

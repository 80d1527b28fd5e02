package io.varve.evm.crypto;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A C library from the class path, which stays loaded until the process ends. Thread-safe. */
@SuppressWarnings("restricted") // The manifest enables native access, which RocksDB needs as well.
final class NativeLibrary {
  /** The system property that names a directory with the unpacked libraries, as in the image. */
  static final String DIRECTORY_PROPERTY = "io.varve.native.dir";

  private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);

  private final SymbolLookup symbols;

  private NativeLibrary(Path file) {
    symbols = SymbolLookup.libraryLookup(file, Arena.global());
  }

  /** A function of a library. Nothing checks the sizes of the segments that are passed to it. */
  record Call(MethodHandle handle) {
    /** Calls a function that returns nothing. */
    void run(Object... arguments) {
      Object _ = invoke(arguments);
    }

    /** Calls a function that returns {@code bool}. */
    boolean test(Object... arguments) {
      return (boolean) invoke(arguments);
    }

    /** Calls a function that returns {@code int}. */
    int status(Object... arguments) {
      return (int) invoke(arguments);
    }

    /** Calls a function that returns {@code size_t}. */
    long size(Object... arguments) {
      return (long) invoke(arguments);
    }

    private Object invoke(Object[] arguments) {
      try {
        return handle.invokeExact(arguments);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new IllegalStateException(
            "A native call has thrown a checked exception. This is a bug; report it.", e);
      }
    }
  }

  /**
   * Loads a library. Returns null if there is none for this platform, or if loading fails, which is
   * logged.
   *
   * @param resources the library's path in the class path for each platform, keyed by {@code
   *     os.name}, a slash, and {@code os.arch}
   */
  static @Nullable NativeLibrary load(Map<String, String> resources) {
    String resource =
        resources.get(System.getProperty("os.name") + '/' + System.getProperty("os.arch"));
    if (resource == null) {
      return null;
    }
    String name = resource.substring(resource.lastIndexOf('/') + 1);
    String directory = System.getProperty(DIRECTORY_PROPERTY);
    try {
      return directory == null
          ? unpack(resource, name)
          : new NativeLibrary(Path.of(directory, name));
    } catch (IOException | IllegalArgumentException e) {
      log.warn(
          "Cannot load {} ({}). Set java.io.tmpdir to a directory that allows execution.",
          name,
          e.toString());
      return null;
    }
  }

  /**
   * Unpacks and loads a library. The file is deleted as soon as it is mapped, so that killing the
   * process later leaves nothing behind.
   */
  private static NativeLibrary unpack(String resource, String name) throws IOException {
    Path file = Files.createTempFile("varve-", '-' + name);
    try (InputStream source = NativeLibrary.class.getResourceAsStream(resource)) {
      if (source == null) {
        throw new IOException(resource + " is not in the class path");
      }
      return new NativeLibrary(Files.write(file, source.readAllBytes()));
    } finally {
      Files.delete(file);
    }
  }

  Call procedure(String name, MemoryLayout... parameters) {
    return bind(name, FunctionDescriptor.ofVoid(parameters));
  }

  Call function(MemoryLayout result, String name, MemoryLayout... parameters) {
    return bind(name, FunctionDescriptor.of(result, parameters));
  }

  /** Returns a global variable of the library, which must not be written. */
  MemorySegment constant(String name, long sizeBytes) {
    return symbols.findOrThrow(name).reinterpret(sizeBytes);
  }

  private Call bind(String name, FunctionDescriptor descriptor) {
    MethodHandle handle =
        Linker.nativeLinker().downcallHandle(symbols.findOrThrow(name), descriptor);
    return new Call(
        handle
            .asType(handle.type().generic())
            .asSpreader(Object[].class, handle.type().parameterCount()));
  }
}

package io.varve.cli.startup;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Copies the classes that the JVM would leave out of an AOT cache into one jar: those in
 * directories, and those of picocli, which is compiled for Java 5 and so has no stack maps.
 */
final class CacheableJar {
  private static final ClassFile FILES =
      ClassFile.of(
          ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                  .cached()));

  private static final ClassTransform RAISE_VERSION =
      (builder, element) ->
          builder.with(
              element instanceof ClassFileVersion
                  ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)
                  : element);

  private CacheableJar() {}

  /** Takes the file to write, and then jars and directories that are on the class path. */
  static void main(String[] arguments) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
      for (String name : List.of(arguments).subList(1, arguments.length)) {
        Path source = Path.of(name);
        if (Files.isDirectory(source)) {
          copy(source.toRealPath(), out);
        } else {
          try (FileSystem jar = FileSystems.newFileSystem(source)) {
            copy(jar.getPath("/"), out);
          }
        }
      }
    }
  }

  private static void copy(Path root, ZipOutputStream out) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = root.relativize(file).toString().replace('\\', '/');
        if (!name.startsWith("META-INF/") && !name.equals("module-info.class")) {
          byte[] content = Files.readAllBytes(file);
          out.putNextEntry(new ZipEntry(name));
          out.write(name.endsWith(".class") ? withStackMaps(content) : content);
        }
      }
    }
  }

  /** Code gets its stack maps when it is written anew. Its instructions stay the same. */
  private static byte[] withStackMaps(byte[] content) {
    ClassModel model = FILES.parse(content);
    return model.majorVersion() >= ClassFile.JAVA_8_VERSION
        ? content
        : FILES.transformClass(
            model,
            RAISE_VERSION.andThen(
                ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)));
  }
}

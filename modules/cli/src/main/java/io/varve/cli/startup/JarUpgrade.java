package io.varve.cli.startup;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Copies a jar, and raises its classes to the format of Java 8. Their instructions stay the same.
 *
 * <p>picocli is compiled for Java 5, and so has no stack maps. The JVM leaves such classes out of
 * an AOT cache, and would read and verify them for each command.
 */
final class JarUpgrade {
  private JarUpgrade() {}

  /** Takes a jar, which must be on the class path, and the file to write. */
  static void main(String[] arguments) throws IOException {
    var hierarchy = ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader());
    ClassFile files =
        ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(hierarchy.cached()));
    ClassTransform raiseVersion =
        (builder, element) ->
            builder.with(
                element instanceof ClassFileVersion
                    ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)
                    : element);
    // Code gets its stack maps when it is written anew.
    ClassTransform upgrade =
        raiseVersion.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    try (var in = new ZipInputStream(Files.newInputStream(Path.of(arguments[0])));
        var out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
      for (ZipEntry entry; (entry = in.getNextEntry()) != null; ) {
        byte[] content = in.readAllBytes();
        boolean isClass =
            entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/");
        out.putNextEntry(new ZipEntry(entry.getName()));
        out.write(isClass ? files.transformClass(files.parse(content), upgrade) : content);
      }
    }
  }
}

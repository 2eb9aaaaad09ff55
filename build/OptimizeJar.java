import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// `OptimizeJar DIRECTORY JAR...` copies each jar into the directory with two changes that shorten
/// start-up, and that no Maven plugin makes:
///
/// - Class files older than Java 6, such as picocli's, get a newer format with stack maps, because
///   the JVM's AOT cache does not accept them otherwise.
/// - Native libraries for Linux are stored uncompressed, because every start extracts them.
final class OptimizeJar {
  private static final String EXTRACTED_AT_START = ".*[Ll]inux[/_](x86_64|aarch_?64|amd64).*\\.so";

  /// A fixed time makes the jar reproducible.
  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(1980, 2, 1, 0, 0);

  private OptimizeJar() {}

  public static void main(String[] arguments) throws IOException {
    for (int i = 1; i < arguments.length; i++) {
      Path jar = Path.of(arguments[i]);
      copy(jar, Path.of(arguments[0]).resolve(jar.getFileName()));
    }
  }

  private static void copy(Path source, Path target) throws IOException {
    try (var in = new ZipFile(source.toFile());
        var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      var classFiles =
          ClassFile.of(
              ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
              ClassFile.ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(type -> open(in, type))
                      .cached()
                      .orElse(ClassHierarchyResolver.defaultResolver())));
      out.setLevel(Deflater.BEST_SPEED);
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (!entry.isDirectory()) {
          byte[] content = in.getInputStream(entry).readAllBytes();
          if (entry.getName().endsWith(".class")) {
            content = upgradeIfOld(content, classFiles);
          }
          out.putNextEntry(newEntry(entry.getName(), content));
          out.write(content);
        }
      }
    }
  }

  private static ZipEntry newEntry(String name, byte[] content) {
    var entry = new ZipEntry(name);
    entry.setTimeLocal(ENTRY_TIME);
    if (name.matches(EXTRACTED_AT_START)) {
      var checksum = new CRC32();
      checksum.update(content);
      entry.setMethod(ZipEntry.STORED);
      entry.setSize(content.length);
      entry.setCrc(checksum.getValue());
    }
    return entry;
  }

  /// Returns null if the jar does not contain the class.
  private static InputStream open(ZipFile jar, ClassDesc type) {
    String descriptor = type.descriptorString();
    ZipEntry entry = jar.getEntry(descriptor.substring(1, descriptor.length() - 1) + ".class");
    try {
      return entry == null ? null : jar.getInputStream(entry);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static byte[] upgradeIfOld(byte[] content, ClassFile classFiles) {
    int majorVersion = (content[6] & 0xff) << 8 | content[7] & 0xff;
    if (majorVersion >= ClassFile.JAVA_6_VERSION) {
      return content;
    }
    return classFiles.transformClass(
        classFiles.parse(content),
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen(
                ClassTransform.endHandler(
                    builder -> builder.withVersion(ClassFile.JAVA_17_VERSION, 0))));
  }
}

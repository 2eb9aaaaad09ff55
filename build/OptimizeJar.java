import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TimeZone;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// `OptimizeJar DIRECTORY JAR...` copies each jar into the directory with two changes that shorten
/// start-up, and that no Maven plugin makes:
///
/// - Class files older than Java 6, such as picocli's, get a newer format with stack maps, because
///   the JVM's AOT cache does not accept them otherwise.
/// - Native libraries for Linux are stored uncompressed, because every start extracts them.
final class OptimizeJar {
  private static final String EXTRACTED_AT_START = ".*[Ll]inux[/_](x86_64|aarch_?64|amd64).*\\.so";

  /// A fixed time makes the jar reproducible.
  private static final FileTime ENTRY_TIME = FileTime.from(Instant.parse("1980-02-01T00:00:00Z"));

  private OptimizeJar() {}

  public static void main(String[] arguments) throws IOException {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC")); // Zip files store local times.
    for (int i = 1; i < arguments.length; i++) {
      Path jar = Path.of(arguments[i]);
      copy(jar, Path.of(arguments[0]).resolve(jar.getFileName()));
    }
  }

  /// Edits a copy through the zip file system, which does not compress the other entries again.
  private static void copy(Path source, Path target) throws IOException {
    Path unfinished = target.resolveSibling(target.getFileName() + ".new");
    Files.copy(source, unfinished, StandardCopyOption.REPLACE_EXISTING);
    try (var in = new ZipFile(source.toFile());
        var out = FileSystems.newFileSystem(unfinished, Map.of("compressionMethod", "STORED"))) {
      var classFiles =
          ClassFile.of(
              ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
              ClassFile.ClassHierarchyResolverOption.of(
                  ClassHierarchyResolver.ofResourceParsing(type -> open(in, type))
                      .cached()
                      .orElse(ClassHierarchyResolver.defaultResolver())));
      for (ZipEntry entry : Collections.list(in.entries())) {
        Path file = out.getPath(entry.getName());
        if (entry.getName().endsWith(".class")) {
          if (isOld(in, entry)) {
            replace(file, upgrade(Files.readAllBytes(file), classFiles));
          }
        } else if (entry.getName().matches(EXTRACTED_AT_START)) {
          replace(file, Files.readAllBytes(file));
        }
      }
    }
    Files.move(unfinished, target, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void replace(Path entry, byte[] content) throws IOException {
    Files.delete(entry); // An existing entry would keep its compression method.
    Files.write(entry, content);
    Files.getFileAttributeView(entry, BasicFileAttributeView.class)
        .setTimes(ENTRY_TIME, ENTRY_TIME, ENTRY_TIME);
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

  private static boolean isOld(ZipFile jar, ZipEntry classFile) throws IOException {
    try (InputStream content = jar.getInputStream(classFile)) {
      byte[] header = content.readNBytes(8);
      int majorVersion = (header[6] & 0xff) << 8 | header[7] & 0xff;
      return majorVersion < ClassFile.JAVA_6_VERSION;
    }
  }

  private static byte[] upgrade(byte[] content, ClassFile classFiles) {
    return classFiles.transformClass(
        classFiles.parse(content),
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen(
                ClassTransform.endHandler(
                    builder -> builder.withVersion(ClassFile.JAVA_17_VERSION, 0))));
  }
}

package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import tools.jackson.core.json.JsonFactory;

/// Compiles and runs code with Java 17, the oldest version that the client supports.
final class Java17 {
  private static final Path JDKS = Path.of("/usr/lib/jvm");

  private Java17() {}

  /// Compiles for Java 17. Using a newer language or library feature is an error.
  static void compile(Path classes, String classPath, JavaFileObject... sources) {
    var errors = new StringWriter();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .getTask(
                    errors,
                    null,
                    null,
                    List.of(
                        "-d",
                        classes.toString(),
                        "-proc:none",
                        "-Xlint:all,-path",
                        "-Werror",
                        "--release",
                        "17",
                        "-cp",
                        classPath),
                    null,
                    List.of(sources))
                .call())
        .as(errors::toString)
        .isTrue();
  }

  static JavaFileObject source(String name, String text) {
    return new SimpleJavaFileObject(URI.create("string:///" + name), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }

  /// Returns the client's source files.
  static JavaFileObject[] client() throws IOException {
    var sources = new ArrayList<JavaFileObject>();
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      for (Path file : files.filter(found -> found.toString().endsWith(".java")).toList()) {
        sources.add(source(file.getFileName().toString(), Files.readString(file)));
      }
    }
    return sources.toArray(JavaFileObject[]::new);
  }

  /// Returns the Jackson jar, which is the client's only runtime dependency.
  static Path jackson() throws Exception {
    return Path.of(JsonFactory.class.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  /// Returns the `java` executable of an installed JDK 17, or that of the current JVM if there is
  /// none.
  static Path command() throws IOException {
    if (Files.isDirectory(JDKS)) {
      try (Stream<Path> homes = Files.list(JDKS)) {
        for (Path home : homes.sorted().toList()) {
          Path release = home.resolve("release");
          Path java = home.resolve("bin").resolve("java");
          if (Files.isExecutable(java)
              && Files.isReadable(release)
              && Files.readString(release).contains("JAVA_VERSION=\"17.")) {
            return java;
          }
        }
      }
    }
    return Path.of(System.getProperty("java.home"), "bin", "java");
  }
}

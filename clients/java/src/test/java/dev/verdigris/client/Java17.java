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

/// The oldest Java that programs with the client may run on.
final class Java17 {
  private static final Path JDKS = Path.of("/usr/lib/jvm");

  private Java17() {}

  /// Compiles for it: what is of a later Java, in the language or the library, is an error.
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

  /// The sources of the client itself.
  static JavaFileObject[] client() throws IOException {
    var sources = new ArrayList<JavaFileObject>();
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      for (Path file : files.filter(found -> found.toString().endsWith(".java")).toList()) {
        sources.add(source(file.getFileName().toString(), Files.readString(file)));
      }
    }
    return sources.toArray(JavaFileObject[]::new);
  }

  /// The jar that the client needs when it runs.
  static Path jackson() throws Exception {
    return Path.of(JsonFactory.class.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  /// A Java 17 where the system keeps its JDKs, else the one that runs this.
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

package dev.verdigris.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The sources and compiled main classes of all Maven modules.
///
/// @param root the directory that contains the `verdigris` launcher
/// @param modules the modules that the root `pom.xml` lists
record Repository(Path root, List<String> modules) {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private static final Set<String> GENERATED = Set.of("target", "node_modules", ".git");

  static Repository find() {
    var here = Path.of("").toAbsolutePath();
    for (var directory = here; directory != null; directory = directory.getParent()) {
      if (Files.isRegularFile(directory.resolve("verdigris"))) {
        return at(directory);
      }
    }
    throw new IllegalStateException("no launcher `verdigris` in or above " + here);
  }

  static Repository at(Path root) {
    var modules = new ArrayList<String>();
    var listed = MODULE.matcher(read(root.resolve("pom.xml")));
    while (listed.find()) {
      modules.add(listed.group(1));
    }
    return new Repository(root, List.copyOf(modules));
  }

  /// The Java sources of all modules, main and test.
  List<SourceText> sources() {
    return modules.stream()
        .flatMap(module -> files(root.resolve(module).resolve("src"), ".java"))
        .map(file -> SourceText.of(root.relativize(file).toString(), read(file)))
        .toList();
  }

  /// Returns all files except build output and Git's own, relative to the root.
  List<String> files() {
    return walk(root).map(file -> root.relativize(file).toString()).sorted().toList();
  }

  /// Does not enter build output, where the tests of other modules create and delete files.
  private static Stream<Path> walk(Path path) {
    if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      return Stream.of(path);
    }
    try (var entries = Files.list(path)) {
      List<Path> kept =
          entries.filter(entry -> !GENERATED.contains(entry.getFileName().toString())).toList();
      return Stream.concat(Stream.of(path), kept.stream().flatMap(Repository::walk));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the main classes of all modules. Like Maven, this ignores a class whose source file no
  /// longer exists.
  List<Bytecode> classes() {
    return modules.stream().flatMap(this::classesOf).toList();
  }

  private Stream<Bytecode> classesOf(String module) {
    var compiled = root.resolve(module).resolve("target/classes");
    return files(compiled, ".class")
        .filter(file -> !file.endsWith("module-info.class"))
        .map(file -> Bytecode.of(module, readBytes(file)))
        .filter(bytecode -> Files.exists(root.resolve(bytecode.file())));
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] readBytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<Path> files(Path directory, String suffix) {
    if (!Files.isDirectory(directory)) {
      return Stream.of();
    }
    try (var tree = Files.walk(directory)) {
      return tree.filter(file -> file.toString().endsWith(suffix)).sorted().toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

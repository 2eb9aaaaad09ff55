package dev.verdigris.documentation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Locates the files of the checkout that the tests run in.
final class Repository {
  static final Path ROOT = findRoot();

  private static final Set<String> GENERATED_DIRECTORIES = Set.of("target", "node_modules");

  private Repository() {}

  /// Returns the files under `root` whose names end with `suffix`, sorted and relative to `root`.
  /// Build output and hidden directories are skipped.
  static List<Path> files(Path root, String suffix) throws IOException {
    var files = new ArrayList<Path>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = String.valueOf(directory.getFileName());
            boolean isSkipped = name.startsWith(".") || GENERATED_DIRECTORIES.contains(name);
            return isSkipped && !directory.equals(root)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.toString().endsWith(suffix)) {
              files.add(root.relativize(file));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files.stream().sorted().toList();
  }

  /// Returns the launcher of the packaged distribution, or skips the test if it is not built yet.
  static Path launcher() {
    Path launcher = ROOT.resolve("cli/target/dist/verdigris/bin/verdigris");
    assumeTrue(Files.exists(launcher), "this test needs the distribution that `mvn verify` builds");
    return launcher;
  }

  private static Path findRoot() {
    Path start = Path.of("").toAbsolutePath();
    for (Path directory = start; directory != null; directory = directory.getParent()) {
      if (Files.isRegularFile(directory.resolve("verdigris"))) {
        return directory;
      }
    }
    throw new IllegalStateException(start + " is not inside a Verdigris checkout");
  }
}

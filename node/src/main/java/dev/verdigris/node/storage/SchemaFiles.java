package dev.verdigris.node.storage;

import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import dev.verdigris.schema.SchemaText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The schema as it stands in files: each path is a file, or a folder of `*.sql` files taken in the
/// order of their names.
///
/// @param texts one per file
/// @param unreadable what could not be read: the path, why, and what to do
record SchemaFiles(List<SchemaText> texts, List<String> unreadable) {
  SchemaFiles {
    texts = List.copyOf(texts);
    unreadable = List.copyOf(unreadable);
  }

  static SchemaFiles read(List<Path> paths) {
    var texts = new ArrayList<SchemaText>();
    var unreadable = new ArrayList<String>();
    for (Path path : paths) {
      for (Path file : files(path, unreadable)) {
        try {
          texts.add(new SchemaText(file.toString(), TextFile.read(file)));
        } catch (TextFileException failure) {
          unreadable.add(failure.getMessage());
        }
      }
    }
    return new SchemaFiles(texts, unreadable);
  }

  private static List<Path> files(Path path, List<String> unreadable) {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.filter(SchemaFiles::isSql).sorted().toList();
    } catch (IOException failure) {
      unreadable.add(path + " " + FileProblem.inWords(failure));
      return List.of();
    }
  }

  /// Hidden files are left by editors and file managers, and are no more meant than by a shell.
  private static boolean isSql(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    return name.endsWith(".sql") && !name.startsWith(".");
  }
}

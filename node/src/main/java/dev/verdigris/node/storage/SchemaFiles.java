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

/// The content of the schema files. Each configured path is a file, or a directory whose `*.sql`
/// files are read in name order.
///
/// @param texts one entry per file
/// @param unreadable one message per unreadable path, with the cause and the remedy
public record SchemaFiles(List<SchemaText> texts, List<String> unreadable) {
  public SchemaFiles {
    texts = List.copyOf(texts);
    unreadable = List.copyOf(unreadable);
  }

  public static SchemaFiles read(List<Path> paths) {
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
      unreadable.add(path + " " + FileProblem.describe(failure));
      return List.of();
    }
  }

  /// Skips hidden files, as a shell glob does, because editors and file managers leave them behind.
  private static boolean isSql(Path file) {
    String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
    return name.endsWith(".sql") && !name.startsWith(".");
  }
}

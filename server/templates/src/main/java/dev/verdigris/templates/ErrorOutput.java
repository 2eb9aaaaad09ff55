package dev.verdigris.templates;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Collects a command's error output in a temporary file. A pipe would close when the command exits,
/// and `SIGPIPE` would then kill a proxy that the command has started in the background.
///
/// The output only explains a failure, so a full or read-only disk never fails the command.
final class ErrorOutput implements AutoCloseable {
  /// The size above which the output so far is discarded.
  static final int BYTES_MAX = 1 << 20;

  static final int SUMMARY_CHARACTERS_MAX = 1000;

  private final @Nullable Path file;

  private ErrorOutput(@Nullable Path file) {
    this.file = file;
  }

  static ErrorOutput create() {
    try {
      return new ErrorOutput(Files.createTempFile("verdigris-command", ".stderr"));
    } catch (IOException _) {
      return new ErrorOutput(null);
    }
  }

  Redirect redirect() {
    return file == null ? Redirect.INHERIT : Redirect.appendTo(file.toFile());
  }

  /// Keeps a command that prints in a loop from filling the disk.
  void limit() {
    try {
      if (file != null && Files.size(file) > BYTES_MAX) {
        Files.writeString(file, "(earlier output omitted)\n", StandardOpenOption.TRUNCATE_EXISTING);
      }
    } catch (IOException _) {
      // The command's timeout is the remaining limit.
    }
  }

  /// Copies the output to this process's error stream, and returns its end as one line.
  String forward() {
    if (file == null) {
      return "";
    }
    byte[] bytes;
    try (var in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - BYTES_MAX));
      bytes = in.readNBytes(BYTES_MAX);
    } catch (IOException _) {
      return "";
    }
    System.err.write(bytes, 0, bytes.length);
    System.err.flush();
    return summarize(new String(bytes, StandardCharsets.UTF_8));
  }

  private static String summarize(String output) {
    String line = output.replaceAll("[\\p{Cc}\\p{Cf}\\p{Z}]+", " ").strip();
    int excess = line.codePointCount(0, line.length()) - SUMMARY_CHARACTERS_MAX;
    return excess <= 0 ? line : "..." + line.substring(line.offsetByCodePoints(0, excess));
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        Files.deleteIfExists(file);
      }
    } catch (IOException _) {
      // The file is left to the system's cleanup of temporary files.
    }
  }
}

package dev.verdigris.templates;

import dev.verdigris.net.FailureReason;
import dev.verdigris.script.ScriptException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Thrown when a template could not be rendered. Its output file is unchanged.
final class TemplateException extends Exception {
  private static final long serialVersionUID = 1;

  TemplateException(Path file, ScriptException failure) {
    super(file + ":" + failure.getMessage(), failure);
  }

  TemplateException(Path file, RuntimeException failure) {
    super(file + ": " + FailureReason.of(failure), failure);
  }

  TemplateException(Path file, IOException failure) {
    super(describe(file, failure), failure);
  }

  /// Describes a failure to read or write `file`.
  static String describe(Path file, IOException failure) {
    return switch (failure) {
      case NoSuchFileException absent -> "no such file: " + absent.getFile();
      case AccessDeniedException denied -> "permission denied: " + denied.getFile();
      case CharacterCodingException _ -> file + " is not UTF-8";
      case FileSystemException fileFailure -> String.valueOf(fileFailure.getMessage());
      default -> file + ": " + FailureReason.of(failure);
    };
  }
}

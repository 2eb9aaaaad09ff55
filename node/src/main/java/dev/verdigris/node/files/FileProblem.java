package dev.verdigris.node.files;

import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Describes a file system error as a phrase that follows the file's name in a message.
public final class FileProblem {
  private FileProblem() {}

  /// Like [#describe], but starts with the name of the affected file if the exception has one.
  public static String describeWithPath(IOException failure) {
    return failure instanceof FileSystemException fileFailure && fileFailure.getFile() != null
        ? fileFailure.getFile() + " " + describe(failure)
        : FailureReason.of(failure);
  }

  public static String describe(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "does not exist";
      case AccessDeniedException _ -> "is not accessible to this user (permission denied)";
      case FileAlreadyExistsException _ -> "already exists as a different type of file";
      case NotDirectoryException _ -> "is not a directory";
      case FileSystemException other when other.getReason() != null ->
          "cannot be used: " + other.getReason();
      default -> "cannot be used: " + FailureReason.of(failure);
    };
  }
}

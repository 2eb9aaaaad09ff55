package dev.verdigris.node.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Says what is wrong with a file as people would, to follow its name.
public final class FileProblem {
  private FileProblem() {}

  /// As [#inWords], with the name of the file that it is about.
  public static String named(IOException failure) {
    return failure instanceof FileSystemException known && known.getFile() != null
        ? known.getFile() + " " + inWords(failure)
        : String.valueOf(failure.getMessage());
  }

  public static String inWords(IOException failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "does not exist";
      case AccessDeniedException _ -> "may not be used by this user (permission denied)";
      case FileAlreadyExistsException _ -> "is there already, as something else";
      case NotDirectoryException _ -> "is not a folder";
      case FileSystemException other when other.getReason() != null ->
          "cannot be used: " + other.getReason();
      default -> "cannot be used: " + failure.getMessage();
    };
  }
}

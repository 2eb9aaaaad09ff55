package dev.verdigris.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// A target whose input is text in UTF-8.
abstract class TextTarget implements Target {
  /// Returns the files that contain examples, as globs relative to the repository.
  abstract List<String> exampleFiles();

  /// Like [#check].
  abstract boolean checkText(String text);

  @Override
  public final List<byte[]> examples(Path repository) throws IOException {
    return Examples.texts(repository, exampleFiles()).stream()
        .map(text -> text.getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public final boolean check(byte[] input) {
    return checkText(new String(input, StandardCharsets.UTF_8));
  }
}

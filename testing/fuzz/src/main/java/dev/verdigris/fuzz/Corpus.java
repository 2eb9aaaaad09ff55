package dev.verdigris.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The command that writes the examples of each target to `examples/TARGET`, one per file, and their
/// words to `TARGET.dict`. With that dictionary, the fuzzer inserts whole keywords.
public final class Corpus {
  private static final Pattern WORD = Pattern.compile("\\w{2,30}");

  private Corpus() {}

  /// @param arguments the repository, and the directory to write to
  public static void main(String[] arguments) throws IOException {
    for (String name : Target.NAMES) {
      Path directory = Files.createDirectories(Path.of(arguments[1], "examples", name));
      try (Target target = Target.named(name)) {
        List<byte[]> examples = target.examples(Path.of(arguments[0]));
        for (int i = 0; i < examples.size(); i++) {
          Files.write(directory.resolve(Integer.toString(i)), examples.get(i));
        }
        Files.write(Path.of(arguments[1], name + ".dict"), dictionary(examples));
      }
    }
  }

  private static List<String> dictionary(List<byte[]> examples) {
    return examples.stream()
        .flatMap(bytes -> WORD.matcher(new String(bytes, StandardCharsets.UTF_8)).results())
        .map(word -> '"' + word.group() + '"')
        .distinct()
        .toList();
  }
}

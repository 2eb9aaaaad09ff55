package dev.verdigris.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The command that checks inputs of a corpus with a few of their tokens repeated thousands of
/// times. Jazzer's inputs are too short to overflow the stack or to reveal quadratic time, and
/// instrumented code is too slow for long ones.
public final class Repeater {
  private static final int REPEATED_BYTES = 200_000;
  private static final int PART_TOKENS_MAX = 8;
  private static final int FINDINGS_MAX = 20;

  /// A word or another character, with the spaces after it.
  private static final Pattern TOKEN = Pattern.compile("(?s)(?:\\w++|.) *+");

  private Repeater() {}

  /// @param arguments the target, the duration in seconds, the directory for findings, and the
  ///     directories with inputs
  public static void main(String[] arguments) throws IOException {
    Duration duration = Duration.ofSeconds(Long.parseLong(arguments[1]));
    Path findingsDirectory = Path.of(arguments[2]);
    var corpus = new ArrayList<List<String>>();
    for (int i = 3; i < arguments.length; i++) {
      corpus.addAll(readTokens(Path.of(arguments[i])));
    }
    var random = new SplittableRandom();
    long startNanos = System.nanoTime();
    int findings = 0;
    try (var runner = new Runner(Target.named(arguments[0]))) {
      while (System.nanoTime() - startNanos < duration.toNanos() && findings < FINDINGS_MAX) {
        List<String> tokens = corpus.get(random.nextInt(corpus.size()));
        int start = random.nextInt(tokens.size());
        int end = Math.min(tokens.size(), start + 1 + random.nextInt(PART_TOKENS_MAX));
        String part = String.join("", tokens.subList(start, end));
        String text =
            String.join("", tokens.subList(0, start))
                + part.repeat(REPEATED_BYTES / part.length())
                + String.join("", tokens.subList(end, tokens.size()));
        byte[] input = text.getBytes(StandardCharsets.ISO_8859_1);
        try {
          runner.run(input);
        } catch (RuntimeException | Error failure) {
          Path file = Files.write(findingsDirectory.resolve("repeated-" + ++findings), input);
          System.out.println("== Repeating `" + part + "` in " + file + ": " + failure);
          failure.printStackTrace(System.out);
        }
      }
    }
  }

  /// Returns the tokens of each file that is not empty, with one character per byte.
  private static List<List<String>> readTokens(Path directory) throws IOException {
    var inputs = new ArrayList<List<String>>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (!text.isEmpty()) {
          inputs.add(TOKEN.matcher(text).results().map(MatchResult::group).toList());
        }
      }
    }
    return inputs;
  }
}

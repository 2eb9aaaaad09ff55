package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Rejects nonstandard terms for which the field has an established word. It searches prose and
/// identifiers alike.
final class WordingRules {
  /// @param regex a pattern without capturing groups
  private record Term(String regex, String replacement) {}

  private static final List<Term> TERMS =
      List.of(
          new Term("anew", "again, restart or re-create"),
          new Term("small letters?", "lowercase"),
          new Term("capitals", "uppercase"),
          new Term("room signs?", "package documentation"),
          new Term("givers?", "sender or source"),
          new Term("takers?", "receiver"),
          new Term("whoever", "the caller, any client or any node"),
          new Term("mend(?:s|ed)?", "fix"),
          new Term("by chance", "randomly"),
          new Term("by and by", "gradually"),
          new Term("processor time", "CPU time"),
          new Term("(?:first|second) compiler", "C1 or C2"),
          new Term("(?:good|slow) hours?", "low or high noise"),
          new Term("their like", "similar ones"),
          new Term("held for down", "declared down"),
          new Term("reborn", "rejoined"),
          new Term("unsteady", "non-deterministic"));

  /// Has one group per term, so that the repository is searched only once.
  private static final Pattern ANY_TERM =
      Pattern.compile(
          TERMS.stream().map(Term::regex).collect(Collectors.joining(")|(", "\\b(?:(", "))\\b")),
          Pattern.CASE_INSENSITIVE);

  /// Starts with a lookahead that fails at once for most characters.
  private static final Pattern WORD_BOUNDARY_IN_IDENTIFIER =
      Pattern.compile("(?=[A-Z_])(?:_|(?<=[a-z])|(?<=[A-Z])(?=.[a-z]))");

  private WordingRules() {}

  /// Returns whether the rules cover a file. This class and its test have to quote the terms.
  static boolean appliesTo(String file) {
    return (file.endsWith(".java") || file.endsWith(".md") || file.endsWith("pom.xml"))
        && !file.contains("/WordingRules");
  }

  static List<Finding> check(String file, String text) {
    var findings = new ArrayList<Finding>();
    String words = WORD_BOUNDARY_IN_IDENTIFIER.matcher(text).replaceAll(" ");
    var match = ANY_TERM.matcher(words);
    while (match.find()) {
      int term = 0;
      while (match.group(term + 1) == null) {
        term++;
      }
      int line = (int) words.substring(0, match.end()).lines().count();
      findings.add(
          new Finding(
              file,
              line,
              "\"" + match.group() + "\": write " + TERMS.get(term).replacement() + "."));
    }
    return findings;
  }
}

package dev.verdigris.architecture;

import java.util.List;
import java.util.stream.Collectors;

/// One violation of a rule.
///
/// @param file the path relative to the repository root
/// @param line the line number, starting at 1; also 1 if the violation concerns the whole file
/// @param advice what is wrong and how to fix it
record Finding(String file, int line, String advice) implements Comparable<Finding> {
  @Override
  public String toString() {
    return file + ":" + line + ": " + advice;
  }

  @Override
  public int compareTo(Finding other) {
    return toString().compareTo(other.toString());
  }

  static String list(List<Finding> findings) {
    return findings.stream()
        .sorted()
        .distinct()
        .map(Finding::toString)
        .collect(Collectors.joining("\n"));
  }
}

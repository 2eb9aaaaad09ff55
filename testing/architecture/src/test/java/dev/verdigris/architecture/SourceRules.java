package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The conventions that apply to every source file, main and test.
final class SourceRules {
  private static final Pattern UNFINISHED_WORK_MARKER = Pattern.compile("\\b(?:TODO|FIXME|XXX)\\b");
  private static final Pattern SLEEP =
      Pattern.compile("\\bThread\\s*\\.\\s*sleep\\b|\\b[A-Z]+\\s*\\.\\s*sleep\\s*\\(");
  private static final Pattern SKIPPED = Pattern.compile("@(?:Disabled|Ignore)\\w*");
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package\\s+([\\w.]+)\\s*;");
  private static final Pattern VAGUE_PACKAGE_NAME =
      Pattern.compile("\\b(?:utils?|common|impl|manager)\\b");

  /// A documentation comment, followed by the annotation that enables null checking.
  private static final Pattern PACKAGE_INFO =
      Pattern.compile(
          """
          (?s)(?:///[^\\n]*\\n)+@NullMarked\\npackage .*\
          """);

  private SourceRules() {}

  static List<Finding> check(SourceText source) {
    var findings = new ArrayList<Finding>();
    find(
        UNFINISHED_WORK_MARKER,
        source,
        source.comments(),
        findings,
        "Finish it, or open an issue for it.");
    if (source.isTest()) {
      find(SLEEP, source, source.code(), findings, "Wait for a condition (Awaitility).");
      find(SKIPPED, source, source.code(), findings, "Fix the test or delete it.");
    }
    var name = PACKAGE.matcher(source.code());
    if (name.find() && VAGUE_PACKAGE_NAME.matcher(name.group(1)).find()) {
      findings.add(at(source, name.start(), "Name the package after what it contains."));
    }
    if (source.file().endsWith("/package-info.java")
        && !source.isTest()
        && !PACKAGE_INFO.matcher(source.text()).matches()) {
      findings.add(
          at(
              source,
              0,
              "Describe the package in a /// comment, and annotate it with @NullMarked."));
    }
    return findings;
  }

  private static void find(
      Pattern pattern, SourceText source, String part, List<Finding> findings, String advice) {
    var found = pattern.matcher(part);
    while (found.find()) {
      findings.add(at(source, found.start(), found.group() + ": " + advice));
    }
  }

  private static Finding at(SourceText source, int offset, String advice) {
    return new Finding(source.file(), source.lineAt(offset), advice);
  }
}

package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks that every main source file was compiled and that every package is documented.
final class PackageRules {
  private PackageRules() {}

  static List<Finding> check(List<SourceText> sources, List<Bytecode> classes) {
    var findings = new ArrayList<Finding>();
    var compiled = classes.stream().map(Bytecode::file).collect(Collectors.toSet());
    var undocumentedPackages = new TreeMap<String, SourceText>();
    for (var source : mainSources(sources)) {
      if (!compiled.contains(source.file())) {
        findings.add(
            new Finding(
                source.file(),
                1,
                "this file was not compiled, so its dependencies cannot be checked; run mvn verify"
                    + " in the repository root."));
      }
      undocumentedPackages.putIfAbsent(directory(source), source);
    }
    sources.stream()
        .filter(source -> source.file().endsWith("/package-info.java"))
        .forEach(source -> undocumentedPackages.remove(directory(source)));
    undocumentedPackages.forEach((directory, source) ->
        findings.add(
            new Finding(
                source.file(),
                1,
                "add " + directory + "/package-info.java that documents the package.")));
    return findings;
  }

  private static List<SourceText> mainSources(List<SourceText> sources) {
    return sources.stream()
        .filter(source -> !source.isTest())
        .filter(source -> !source.file().endsWith("/package-info.java"))
        .filter(source -> !source.file().endsWith("/module-info.java"))
        .toList();
  }

  private static String directory(SourceText source) {
    return source.file().substring(0, source.file().lastIndexOf('/'));
  }
}

package dev.verdigris.fuzz;

import dev.verdigris.access.PolicyDocument;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consul's files in HCL or JSON, read as definitions and as a policy.
final class HclTarget extends TextTarget {
  @Override
  List<String> exampleFiles() {
    return List.of(
        "engine/discovery/src/test/java/dev/verdigris/discovery/definition/*.java",
        "docs/guides/{service-discovery,moving-from-consul}.md",
        "docs/reference/policies.md");
  }

  @Override
  boolean checkText(String text) {
    Object document;
    try {
      document = FileSyntax.parse("input.hcl", text);
    } catch (InvalidDefinitionException _) {
      return false;
    }
    boolean isPolicy = isPolicy(document);
    return isDefinitionFile(document) || isPolicy;
  }

  private static boolean isDefinitionFile(@Nullable Object document) {
    try {
      Definitions.file(document, true);
      FileSyntax.ignoredFields(document);
      return true;
    } catch (InvalidDefinitionException _) {
      return false;
    }
  }

  private static boolean isPolicy(@Nullable Object document) {
    try {
      PolicyDocument.read(document);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}

package dev.verdigris.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The contents of a file in Consul's ACL rule language.
///
/// @param skipped the keywords of the rules for features that Verdigris lacks
public record PolicyDocument(List<Policy.Rule> rules, SortedSet<String> skipped) {
  private static final Set<String> ABSENT_FEATURES =
      Set.of("acl", "event", "identity", "keyring", "mesh", "operator", "peering", "session");
  private static final Set<String> SCOPES = Set.of("namespace", "partition");
  private static final String DEFAULT_SCOPE = "default";

  /// Reads a document that was parsed from HCL or JSON into maps, lists and scalars.
  ///
  /// @throws IllegalArgumentException if anything is unknown, because it may be a misspelled denial
  public static PolicyDocument read(@Nullable Object document) {
    var result = new PolicyDocument(new ArrayList<>(), new TreeSet<>());
    forEachMember(document, "a policy", result::addRules);
    return result;
  }

  private void addRules(String keyword, @Nullable Object value) {
    String lowercase = keyword.toLowerCase(Locale.ROOT);
    boolean isPrefix = lowercase.endsWith("_prefix");
    String kind = isPrefix ? lowercase.substring(0, lowercase.lastIndexOf('_')) : lowercase;
    Resource resource =
        Stream.of(Resource.values())
            .filter(each -> each.label().equals(kind))
            .findAny()
            .orElse(null);
    if (resource != null) {
      forEachMember(
          value,
          keyword + ", which needs a name, as in " + keyword + " \"web\" { policy = \"read\" },",
          (name, body) -> addRule(resource, isPrefix, keyword + " \"" + name + "\"", name, body));
    } else if (SCOPES.contains(kind)) {
      forEachMember(
          value,
          keyword,
          (name, _) -> {
            if (isPrefix ? DEFAULT_SCOPE.startsWith(name) : DEFAULT_SCOPE.equals(name)) {
              throw new IllegalArgumentException(
                  "there are no namespaces or partitions; move the rules in "
                      + keyword
                      + " \""
                      + name
                      + "\" to the top level");
            }
          });
      skipped.add(kind);
    } else if (ABSENT_FEATURES.contains(kind)) {
      skipped.add(kind);
    } else {
      throw new IllegalArgumentException(
          "unknown rule '"
              + keyword
              + "'; expected service, node, key, query or agent, or their _prefix forms");
    }
  }

  private void addRule(
      Resource resource, boolean isPrefix, String title, String name, @Nullable Object body) {
    if (body instanceof String) {
      throw new IllegalArgumentException(
          title
              + " is not a rule; write one as in "
              + resource.label()
              + " \"web\" { policy = \"read\" }");
    }
    int before = rules.size();
    forEachMember(
        body,
        title,
        (field, value) -> {
          switch (field.toLowerCase(Locale.ROOT)) {
            case "policy" ->
                rules.add(
                    new Policy.Rule(resource, isPrefix, name, access(resource, title, value)));
            case "intentions" -> skipped.add("intentions");
            default ->
                throw new IllegalArgumentException(
                    title + " has the unsupported field '" + field + "'");
          }
        });
    if (rules.size() == before) {
      throw new IllegalArgumentException(title + " needs policy = \"read\", \"write\" or \"deny\"");
    }
  }

  private static Access access(Resource resource, String title, @Nullable Object value) {
    return Stream.of(Access.values())
        .filter(each -> each != Access.LIST || resource == Resource.KEY)
        .filter(each -> value instanceof String text && each.label().equalsIgnoreCase(text))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                title
                    + " has the policy '"
                    + value
                    + "'; expected read, "
                    + (resource == Resource.KEY ? "list, " : "")
                    + "write or deny"));
  }

  /// HCL writes repeated blocks as a list of objects, and its JSON form may do so too.
  private static void forEachMember(
      @Nullable Object value, String title, BiConsumer<String, @Nullable Object> action) {
    switch (value) {
      case List<?> blocks -> blocks.forEach(each -> forEachMember(each, title, action));
      case Map<?, ?> members -> members.forEach((key, each) -> action.accept(key.toString(), each));
      case null, default ->
          throw new IllegalArgumentException(title + " must be a block or an object");
    }
  }
}

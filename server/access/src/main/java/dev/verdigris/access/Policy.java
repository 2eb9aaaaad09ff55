package dev.verdigris.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The services, nodes and keys that a user may read and write, with the semantics of Consul's ACL
/// rules: a rule for the exact name applies, or else that with the longest prefix. Without one,
/// access is denied. Ask [Identity#allows] for decisions. Immutable.
public final class Policy {
  /// The limit on the [stored form][#text].
  public static final int CHARS_MAX = 256 << 10;

  private static final String PREFIX_SUFFIX = "_prefix";
  private static final int ID_BYTES = 16;

  /// @param name a whole name, or the start of names if `isPrefix`
  public record Rule(Resource resource, boolean isPrefix, String name, Access access) {
    public Rule {
      name = resource.normalize(name);
    }

    /// Returns the rule in Consul's HCL syntax.
    public String toHcl() {
      String quoted = name.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
      return keyword() + " \"" + quoted + "\" { policy = \"" + access.label() + "\" }";
    }

    private String keyword() {
      return resource.label() + (isPrefix ? PREFIX_SUFFIX : "");
    }

    private String line() {
      return keyword()
          + " "
          + access.label()
          + " "
          + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    private static Rule parse(String line) {
      String[] fields = line.split(" ", -1);
      if (fields.length != 3) {
        throw new IllegalArgumentException("a rule of the policy is malformed");
      }
      return new Rule(
          Resource.valueOf(fields[0].replace(PREFIX_SUFFIX, "").toUpperCase(Locale.ROOT)),
          fields[0].endsWith(PREFIX_SUFFIX),
          URLDecoder.decode(fields[2], StandardCharsets.UTF_8),
          Access.valueOf(fields[1].toUpperCase(Locale.ROOT)));
    }
  }

  /// The rules of one resource, by name.
  private record Rules(TreeMap<String, Rule> exact, TreeMap<String, Rule> prefixes) {
    @Nullable Rule longestPrefixOf(String name) {
      String rest = name;
      while (true) {
        Map.Entry<String, Rule> floor = prefixes.floorEntry(rest);
        if (floor == null || rest.startsWith(floor.getKey())) {
          return floor == null ? null : floor.getValue();
        }
        int common = 0; // A prefix of `rest` sorts before the floor, and so is one of both.
        while (rest.charAt(common) == floor.getKey().charAt(common)) {
          common++;
        }
        rest = rest.substring(0, common);
      }
    }

    Stream<Rule> all() {
      return Stream.concat(exact.values().stream(), prefixes.values().stream());
    }
  }

  private final Map<Resource, Rules> byResource = new EnumMap<>(Resource.class);
  private final String text;
  private final String id;
  private final boolean readsCatalog;

  /// @throws IllegalArgumentException if the rules exceed [#CHARS_MAX]
  public Policy(Collection<Rule> rules) {
    for (Resource each : Resource.values()) {
      byResource.put(each, new Rules(new TreeMap<>(), new TreeMap<>()));
    }
    for (Rule rule : rules) {
      Rules own = rulesOf(rule.resource());
      (rule.isPrefix() ? own.prefixes() : own.exact())
          .merge(rule.name(), rule, (a, b) -> a.access().compareTo(b.access()) > 0 ? a : b);
    }
    text = rules().stream().map(Rule::line).collect(Collectors.joining("\n"));
    if (text.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "the policy's rules are larger than " + (CHARS_MAX >> 10) + " KiB; use prefixes");
    }
    id =
        HexFormat.of()
            .formatHex(PasswordHash.sha256(text.getBytes(StandardCharsets.UTF_8)), 0, ID_BYTES);
    readsCatalog =
        allowsAll(Access.READ, Resource.SERVICE, "") && allowsAll(Access.READ, Resource.NODE, "");
  }

  /// Parses the output of [#text].
  ///
  /// @throws IllegalArgumentException if any rule is unknown, because skipping it could widen access
  public static Policy parse(String text) {
    return new Policy(text.lines().map(Rule::parse).toList());
  }

  /// Returns the rules to write some services, and to read all services and nodes.
  ///
  /// @param patterns names, or prefixes followed by `*`
  /// @throws IllegalArgumentException if a pattern is invalid
  public static List<Rule> rulesForServices(List<String> patterns) {
    var rules = new ArrayList<Rule>();
    rules.add(new Rule(Resource.SERVICE, true, "", Access.READ));
    rules.add(new Rule(Resource.NODE, true, "", Access.READ));
    for (String written : patterns) {
      String pattern = written.strip();
      String name = pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
      if (pattern.isEmpty() || name.contains("*")) {
        throw new IllegalArgumentException(
            "'" + pattern + "' is neither a service name nor a prefix followed by *");
      }
      rules.add(new Rule(Resource.SERVICE, pattern.endsWith("*"), name, Access.WRITE));
    }
    return rules;
  }

  /// Returns the effective rules, in a stable order.
  public List<Rule> rules() {
    return byResource.values().stream().flatMap(Rules::all).toList();
  }

  /// Returns the stored form: one line per rule, with its keyword, access and URL-encoded name.
  public String text() {
    return text;
  }

  /// Returns a short string that is equal only for equal policies.
  public String id() {
    return id;
  }

  /// Returns whether no service and no node is hidden.
  public boolean readsCatalog() {
    return readsCatalog;
  }

  boolean allows(Access needed, Resource resource, String name) {
    if (readsCatalog
        && needed == Access.READ
        && (resource == Resource.SERVICE || resource == Resource.NODE)) {
      return true;
    }
    Rules rules = rulesOf(resource);
    String normalized = resource.normalize(name);
    Rule rule = rules.exact().get(normalized);
    return grants(rule == null ? rules.longestPrefixOf(normalized) : rule, needed);
  }

  /// Returns whether the policy allows every name that starts with `prefix`.
  boolean allowsAll(Access needed, Resource resource, String prefix) {
    Rules rules = rulesOf(resource);
    String normalized = resource.normalize(prefix);
    return grants(rules.longestPrefixOf(normalized), needed)
        && rules
            .all()
            .allMatch(each -> !each.name().startsWith(normalized) || grants(each, needed));
  }

  private static boolean grants(@Nullable Rule rule, Access needed) {
    return rule != null && rule.access().includes(needed);
  }

  private Rules rulesOf(Resource resource) {
    return Objects.requireNonNull(byResource.get(resource));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Policy policy && text.equals(policy.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}

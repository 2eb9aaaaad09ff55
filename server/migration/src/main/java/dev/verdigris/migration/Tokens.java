package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.elements;

import dev.verdigris.access.Policy;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.agent.users.UserReply;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Consul's tokens, as users that are named after their accessor IDs. Only hashes of secrets are kept.
record Tokens(Map<String, UserRequest.Replacement> users, Map<String, String> unsupported)
    implements Dataset {
  static final String KIND = "token";
  static final String ANONYMOUS_ACCESSOR = "00000000-0000-0000-0000-000000000002";
  private static final String PREFIX = "consul-";
  private static final int TOKEN_ID_CHARS = 12;

  /// Leaves space for one policy of the largest size in an admin request.
  private static final int BATCH_CHARS = 256 << 10;

  static Tokens read(ConsulClient api, ConsulAcls acls, Progress progress) throws IOException {
    var tokens = new Tokens(new TreeMap<>(), new TreeMap<>());
    for (AclToken listed : elements(api.get("acl/tokens?consistent"), AclToken::fromJson)) {
      String accessor = listed.accessor();
      boolean isAnonymous = accessor.equals(ANONYMOUS_ACCESSOR);
      String name = isAnonymous ? User.ANONYMOUS : PREFIX + accessor;
      Instant expiry = listed.expiry();
      if (expiry != null && expiry.isBefore(Instant.now())) {
        continue;
      }
      try {
        String hash = isAnonymous ? null : TokenHash.of(secretOf(api, listed)).text();
        tokens.users.put(
            name, new UserRequest.Replacement(name, acls.policyOf(listed).text(), hash, expiry));
      } catch (InvalidDefinitionException invalid) {
        tokens.unsupported.put(name, String.valueOf(invalid.getMessage()));
      }
      progress.update("reading tokens", tokens.users.size());
    }
    return tokens;
  }

  /// Older releases do not list secrets.
  private static String secretOf(ConsulClient api, AclToken listed)
      throws IOException, InvalidDefinitionException {
    AclToken token = listed.secret() != null ? listed : AclToken.read(api, listed.accessor());
    String secret = Objects.requireNonNullElse(token.secret(), "");
    if (token.isSecretHidden()) {
      throw new MigrationException(
          "the Consul token cannot read the secrets of tokens, which needs acl = \"write\"; set"
              + " CONSUL_HTTP_TOKEN to a management token");
    } else if (secret.length() < TokenHash.TOKEN_CHARS_MIN) {
      throw new InvalidDefinitionException(
          "its secret is short enough to guess; replace the token");
    }
    return secret;
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Map<String, String> inConsul() {
    var hashes = new HashMap<String, String>();
    users.forEach((name, each) -> hashes.put(name, hash(each)));
    return hashes;
  }

  private static String hash(UserRequest.Replacement user) {
    List<String> rules =
        Policy.parse(Objects.requireNonNull(user.policy())).rules().stream()
            .map(Policy.Rule::toHcl)
            .toList();
    return hash(rules, idsOf(user), Objects.toString(user.expiry(), ""), false);
  }

  /// Ignores a token that expires, because the node stops listing it then.
  private static String hash(
      List<String> rules, List<String> tokenIds, String expiry, boolean hasMore) {
    return Dataset.hash(
        JsonTrees.toText(List.of(rules, expiry.isEmpty() ? tokenIds : expiry, hasMore)));
  }

  private static List<String> idsOf(UserRequest.Replacement user) {
    return Stream.ofNullable(user.token())
        .map(each -> TokenHash.parse(each).hex().substring(0, TOKEN_ID_CHARS))
        .toList();
  }

  @Override
  public Map<String, String> readNode(LocalNode node) {
    var hashes = new HashMap<String, String>();
    for (UserReply user : usersOf(node)) {
      String name = user.name();
      if (name.startsWith(PREFIX) || name.equals(User.ANONYMOUS)) {
        boolean hasMore =
            user.policy() == null
                || !List.of().equals(user.read())
                || !user.role().equals("read")
                || user.hasPassword()
                || !user.certificates().isEmpty();
        hashes.put(
            name,
            hash(
                Objects.requireNonNullElse(user.policy(), List.of()),
                user.tokens(),
                Objects.requireNonNullElse(user.tokensExpire(), ""),
                hasMore));
      }
    }
    return hashes;
  }

  @Override
  public void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) {
    var changes = new ArrayList<UserRequest.Replacement>();
    plan.deletes()
        .keySet()
        .forEach(name -> changes.add(new UserRequest.Replacement(name, null, null, null)));
    Map<String, String> owners = plan.writes().isEmpty() ? Map.of() : ownersOfTokens(node);
    for (String name : plan.writes().keySet()) {
      UserRequest.Replacement user = Objects.requireNonNull(users.get(name));
      String owner =
          idsOf(user).stream().map(id -> owners.getOrDefault(id, name)).findAny().orElse(name);
      if (owner.equals(name) || plan.deletes().containsKey(owner)) {
        changes.add(user);
      } else {
        outcomes.conflicted(name, "the user " + owner + " already has this token");
      }
    }
    var batch = new ArrayList<UserRequest.Replacement>();
    int chars = 0;
    for (UserRequest.Replacement each : changes) {
      batch.add(each);
      chars += JsonTrees.toText(each.toJson()).length();
      if (chars >= BATCH_CHARS || each.equals(changes.getLast())) {
        node.ask(new UserRequest.Replace(batch));
        batch.forEach(
            user -> outcomes.copied(user.name(), user.policy() == null ? null : hash(user)));
        batch.clear();
        chars = 0;
      }
    }
  }

  private static Map<String, String> ownersOfTokens(LocalNode node) {
    var owners = new HashMap<String, String>();
    for (UserReply user : usersOf(node)) {
      user.tokens().forEach(id -> owners.put(id, user.name()));
    }
    return owners;
  }

  private static List<UserReply> usersOf(LocalNode node) {
    return node.ask(new UserRequest.ListUsers()).stream().map(UserReply::fromJson).toList();
  }
}

package dev.verdigris.http;

import dev.verdigris.access.Identity;
import dev.verdigris.access.Role;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Who makes a request, as the [RequestAuthenticator] has let them in.
///
/// @param isWelcome whether it would still do so; for any thread
record RequestPrincipal(Identity identity, BooleanSupplier isWelcome) {
  boolean may(Role needed) {
    return identity.may(needed);
  }

  /// Why the schema cannot be changed; null if it can.
  @Nullable String schemaRule() {
    return may(Role.ADMIN) ? null : refusal("changing the schema", Role.ADMIN);
  }

  /// The sentence for who may not.
  String refusal(String what, Role needed) {
    return what
        + " needs the role "
        + word(needed)
        + ", and "
        + identity.name()
        + " has "
        + word(identity.role());
  }

  private static String word(Role role) {
    return switch (role) {
      case READ -> "read";
      case WRITE -> "write";
      case ADMIN -> "admin";
    };
  }
}

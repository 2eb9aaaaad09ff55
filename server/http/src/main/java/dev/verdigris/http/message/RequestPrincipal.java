package dev.verdigris.http.message;

import dev.verdigris.access.AuditLog;
import dev.verdigris.access.Identity;
import dev.verdigris.access.RefusalLog;
import dev.verdigris.access.Role;
import dev.verdigris.component.SqlAccess;
import dev.verdigris.store.TablePolicy;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The user that a request was authenticated as.
///
/// @param current returns the user as they are now, or null if the credential is no longer valid;
///     may be called from any thread
/// @param refusals receives the responses with status 403
public record RequestPrincipal(
    Identity identity, Supplier<@Nullable Identity> current, RefusalLog refusals, AuditLog audit) {
  /// Returns the tables to which the user is limited, or null if there is no limit.
  public @Nullable TablePolicy tablePolicy() {
    return SqlAccess.tablePolicy(identity);
  }

  public boolean hasRole(Role needed) {
    return identity.hasRole(needed);
  }

  /// Returns the error message for a schema change by this user, or null if the user may change the
  /// schema.
  public @Nullable String schemaChangeDenial() {
    return hasRole(Role.ADMIN) ? null : denialMessage("changing the schema", Role.ADMIN);
  }

  /// Returns the error message for an action that the user's role does not allow.
  public String denialMessage(String action, Role needed) {
    return action
        + " needs the role "
        + roleName(needed)
        + ", and "
        + identity.name()
        + " has "
        + roleName(identity.role());
  }

  private static String roleName(Role role) {
    return switch (role) {
      case READ -> "read";
      case WRITE -> "write";
      case ADMIN -> "admin";
    };
  }
}

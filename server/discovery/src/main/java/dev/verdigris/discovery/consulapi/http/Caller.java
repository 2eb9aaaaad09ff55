package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.RefusalLog;
import dev.verdigris.access.Resource;
import dev.verdigris.component.Auditor;

/// The user behind a request. A route's [permission][Route.Permission] admits every user who has a
/// policy, so its handler must ask about each service, node or key that it reads or writes.
public record Caller(Identity user, RefusalLog refusals, Auditor auditor) {
  public boolean hasPolicy() {
    return user.policy() != null;
  }

  /// Returns whether a list may include an object.
  public boolean mayRead(Resource resource, String name) {
    return !hasPolicy() || user.allows(Access.READ, resource, name); // else the route has decided
  }

  /// @throws ApiException with status 403 if the user lacks the permission
  public void require(Access access, Resource resource, String name) {
    if (!user.allows(access, resource, name)) {
      throw refuse(user.describeRefusal(access, resource, name));
    }
  }

  /// Does the same as [#require] for all names that start with `prefix`.
  public void requireAll(Access access, Resource resource, String prefix) {
    if (!user.allowsAll(access, resource, prefix)) {
      throw refuse(user.describeRefusal(access, resource, prefix + "*"));
    }
  }

  ApiException refuse(String reason) {
    refusals.record(Protocol.CONSUL, user.name(), reason);
    return new ApiException(403, "Permission denied: " + reason);
  }
}

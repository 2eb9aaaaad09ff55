/// The hosts of the cluster as this node sees them, for the view `verdigris_hosts` and for SQL zones.
///
/// Start at [HostView], which owns the task queue `discovery-hosts`. It judges nothing itself: a host of the
/// catalog has the verdict of the health protocol, and any other member has that of the membership.
@NullMarked
package dev.verdigris.discovery.hosts;

import org.jspecify.annotations.NullMarked;

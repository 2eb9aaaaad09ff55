/// What this node knows about each host of the cluster, in memory and in the table behind the view `verdigris_hosts`.
///
/// Start at [Host], and then at [HostView], which owns the task queue `discovery-hosts`. This package judges
/// nothing: every host has the verdict of the health protocol.
@NullMarked
package dev.verdigris.discovery.hosts;

import org.jspecify.annotations.NullMarked;

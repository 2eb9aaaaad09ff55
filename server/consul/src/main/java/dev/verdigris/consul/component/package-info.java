/// Consul sync as a component of the server: the `[consul]` section, and the adapter that writes to
/// the node in-process. Start with [ConsulComponent]. The sync runs on one virtual thread.
@NullMarked
package dev.verdigris.consul.component;

import org.jspecify.annotations.NullMarked;

/// Integrates a node with its host's service manager: systemd notifications as specified in
/// sd_notify(3), its file descriptor store, and signal handling. Start with `ServiceManager`. The unit file is
/// `build/packaging/verdigris.service`.
///
/// The classes can be used from any thread. The periodic liveness check runs on its own virtual
/// thread.
@NullMarked
package dev.verdigris.cli.service;

import org.jspecify.annotations.NullMarked;

/// The `service` command, which reads and changes the service catalog through the admin socket.
///
/// Start with [ServiceCommand]. Everything runs on the main thread.
@NullMarked
package dev.verdigris.cli.discovery;

import org.jspecify.annotations.NullMarked;

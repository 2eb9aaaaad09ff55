/// The admin requests behind `verdigris service`.
///
/// Start with [ServiceRequest]. [ServiceCommands] runs on the threads of the admin socket.
@NullMarked
package dev.verdigris.discovery.admin;

import org.jspecify.annotations.NullMarked;

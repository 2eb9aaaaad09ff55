/// Building blocks for starting, reloading and stopping, shared by all other packages of the node:
/// the exceptions that report a failed start or reload, [ShutdownStack], which closes resources
/// in reverse order, and [Scheduler], which runs periodic tasks.
@NullMarked
package dev.verdigris.node.lifecycle;

import org.jspecify.annotations.NullMarked;

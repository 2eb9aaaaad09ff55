/// Building blocks for starting, reloading and stopping, shared by all other packages of the node:
/// the exceptions that report a failed start or reload, and [ShutdownStack], which closes resources
/// in reverse order.
@NullMarked
package dev.verdigris.node.lifecycle;

import org.jspecify.annotations.NullMarked;
